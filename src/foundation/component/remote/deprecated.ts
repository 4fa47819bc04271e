/*
 * Names of version 0.1, for programs written with them. New programs use the names before `as`.
 */
import type { Definition, Ports } from '../index.ts';
import { type RemoteOptions, remote } from './remoteComponent.ts';
import { RemoteComponents } from './remoteComponents.ts';
import type { RemoteCallbacks, RemoteSession } from './remoteSession.ts';

export { hostable as offer } from './remoteComponents.ts';
export type { RefLost as Lost } from './remoteRef.ts';
export { exposeRolloutTarget as offerSite, remoteRolloutTarget as siteAbroad } from './remoteRollout.ts';
export type { RemoteCallbacks as Passenger, RemoteSession as Ticket } from './remoteSession.ts';

/** @deprecated Use `RemoteComponents`. */
export class Ferry extends RemoteComponents {
  embark(callbacks: RemoteCallbacks): RemoteSession {
    return this.create(callbacks);
  }
}

/** @deprecated Use `RemoteOptions`. */
export interface Abroad<I> extends Omit<RemoteOptions<I>, 'host'> {
  readonly ferry: RemoteComponents;
}

/** @deprecated Use `remote`. */
export function abroad<P extends Ports, R extends Ports, I, S>(
  definition: Definition<P, R, I, S>,
  { ferry, ...options }: Abroad<I>,
): Definition<P, R, I, S> {
  return remote(definition, { ...options, host: ferry });
}
