/** Streams between the runners of peers, and the connections and datagrams that they carry. */

export { AppClients } from './appClients.ts';
export { ChildSockets } from './childSockets.ts';
export { cloudflareNetworks } from './cloudflareNetworks.ts';
export { DataLinks, type LinkRequest } from './dataLinks.ts';
export { type Handlers, headOf, refuseUpgrade, releaseHeader } from './httpHandlers.ts';
export {
  connectMsMax,
  linkPollMs,
  linkRetryMs,
  movingMsMax,
  readyMsMax,
  readyPollMs,
  requestHeaderBytesMax,
  responseHeaderBytesMax,
  tcpConnectionsMax,
  waitingStreamsMax,
} from './limits.ts';
export { chunksOf } from './linkChunks.ts';
export { listen, tcpOptions } from './listening.ts';
export type { PathOrder, SocketNote, StreamRequest } from './messages.ts';
export { familyOf, isNetwork, listOfNetworks } from './networks.ts';
export { OlderPeerPort } from './olderPeerPort.ts';
export type { PeerDialer, RemoteRunner } from './peerDialer.ts';
export { PublicPorts } from './publicPorts.ts';
export { RunnerStreams } from './runnerStreams.ts';
export { StreamCredential, type TrustedPeers } from './streamCredential.ts';
export { bestInstancesOf, type PortOfService } from './tcp/instanceChoice.ts';
export { dialLocalPort, type LocalAddress, LocalPort } from './tcp/localPort.ts';
export { splice } from './tcp/splice.ts';
export { TcpRouter, type TcpTarget } from './tcp/tcpRouter.ts';
export { connectDatagrams, DatagramStream } from './udp/datagramStream.ts';
export { serveFlows } from './udp/udpFlows.ts';
export {
  hasToken,
  peerHeader,
  peerPathPrefix,
  relayHeader,
  tokenHeader,
  type VideoRoute,
  viewerPathPrefix,
} from './videoProtocol.ts';
