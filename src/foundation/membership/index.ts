/**
 * Membership: which peers exist, their positions on the ring, and which are alive. Views can be outdated; layers above
 * must rely on consensus for decisions.
 */

export { beginFailpoints, firstMembers, reachBegin } from './founding.ts';
export { foundingProtocol } from './foundingMessages.ts';
export { type Fact, Membership, type PeerId, type PeerInfo, type PeerStatus, type View } from './membership.ts';
export { Overlay, type OverlayInit } from './membershipPeer.ts';
export { overlayProtocol } from './messages.ts';
export { nameOfPeer, processOf, seatName } from './peerNames.ts';
export { PeersWithoutData, withoutDataHint } from './peersWithoutData.ts';
export { isPresent } from './peerTable.ts';
export { featureLevel, hasOlderPeer, isAboutVersions, levelHint, PeerVersions } from './peerVersions.ts';
export { belongingIn } from './persistedPeers.ts';
export { peersFrom } from './ringOrder.ts';
