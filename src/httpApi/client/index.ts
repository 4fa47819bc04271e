/** Requests to peers over HTTP: where this machine reaches them, and why they refuse. */

export { LogFollower, type LogWindow } from './logFollower.ts';
export { reachablePeers } from './reachablePeers.ts';
export { refusalIn } from './refusal.ts';
export { type AllowedHosts, originProblem } from './requestOrigin.ts';
export { type PeerLogin, type PeerRequest, securedFetch } from './securedFetch.ts';
