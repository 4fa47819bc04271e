/** Assembles the components of a peer on a real or a simulated machine. */
export { Absences } from './absences.ts';
export { Lifecycle, type PeerState } from './lifecycle.ts';
export { PeerComponent, type PeerComponentInit } from './peerComponent.ts';
