/** Requests to peers over HTTP: where this machine reaches them, and why they refuse. */

export { cellsAtLeaders } from './leaderReports.ts';
export type { LogFilter } from './logFilter.ts';
export { LogFollower, type LogWindow } from './logFollower.ts';
export { type PeerFetch, runningPeer } from './peerFetch.ts';
export { httpAddressOf, reachablePeers } from './reachablePeers.ts';
export { refusalIn } from './refusal.ts';
export { type AllowedHosts, originProblem } from './requestOrigin.ts';
export {
  authorizationOf,
  type PeerLogin,
  type PeerRequest,
  plainFetch,
  responseTo,
  securedFetch,
} from './securedFetch.ts';
