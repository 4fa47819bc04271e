/** The connection of a client that is not a peer: calls over the Redis port, with failover between addresses. */

export type { Channel } from './channelLink.ts';
export type { ClientHost, LinkFailure, Stream, StreamEvents } from './clientHost.ts';
export type { Login } from './link.ts';
export { type PhaseName, type PhaseState, PhaseTracker } from './phaseTracker.ts';
export { type CallOptions, RemoteCalls } from './remoteCalls.ts';
