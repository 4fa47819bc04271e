/** Connections to other peers. */

export { NetworkService } from './networkService.ts';
export { peerFetchOf } from './peerHttp.ts';
export { publicHostsOf } from './publicHosts.ts';
export type { RunnerSockets } from './runnerSockets.ts';
