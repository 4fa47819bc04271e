/**
 * Remote components: a component runs on another peer, while its owner and neighbours use it like a local one. Events
 * travel over the world's network, exactly once and in order, encoded by the schemas of their ports. References in
 * events remain usable on the other side.
 */

export * from './deprecated.ts';
export { type FerryMessage, ferryProtocol } from './messages.ts';
export { type RemoteOptions, remote } from './remoteComponent.ts';
export { hostable, type Offer, RemoteComponents } from './remoteComponents.ts';
export { type RefLost, watchLoss } from './remoteRef.ts';
export { exposeRolloutTarget, remoteRolloutTarget } from './remoteRollout.ts';
export type { RemoteCallbacks, RemoteSession } from './remoteSession.ts';
