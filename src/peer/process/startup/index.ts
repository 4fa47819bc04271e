/** The start of a peer. */

export { type PeerParts, startPeer } from './assembly.ts';
export { folderNote, localAddress } from './folderNote.ts';
export { reasonAgainst } from './operatingSystem.ts';
