/** Streams between peers over the peer port: directly, by dialling back, or through a third peer. */
export { authenticate, authenticator } from './authentication.ts';
export { BusySender } from './busy/busySender.ts';
export { dial, ignoreErrors, joinStreams } from './connection.ts';
export type { Member } from './members.ts';
export { isOwnAddress } from './ownAddress.ts';
export { countPassedBytes } from './passedBytes.ts';
export { type KeyPreamble, PeerNetwork, type PeerNetworkHost } from './peerNetwork.ts';
export { RecentLoad } from './recentLoad.ts';
export { type HandoverMessage, SocketReceiver, SocketSender } from './socketHandover.ts';
export { type PortConnection, type StreamOptions, Streams } from './streams.ts';
export { keepTickShape } from './tickShape.ts';
export { growYoungHeapUnderLoad } from './youngHeap.ts';
