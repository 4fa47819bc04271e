import { empty } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import {
  type AnyHandle,
  component,
  type Definition,
  type Handle,
  type RolloutTarget,
  RolloutTargets,
} from '../index.ts';
import { remote } from './remoteComponent.ts';
import { hostable, type Offer, type RemoteComponents } from './remoteComponents.ts';

const provides = { sites: RolloutTargets };
type Relay = Definition<typeof provides, Record<never, never>, void>;

/** A rollout target as other peers use it. */
function relay(share: (sharing: { readonly share: (site: AnyHandle) => void }) => HandleOfSite): Relay {
  return component('site of a peer', {
    provides,
    setup: (context) => void context.export(share(context).provides.sites, 'sites'),
  });
}

/** A running `RolloutTarget`. */
type HandleOfSite =
  typeof RolloutTarget extends Definition<infer P, infer R, infer _I, infer S> ? Handle<P, R, S> : never;

/**
 * Lets rollouts of other peers change the components of this one through its rollout target. The target keeps its state
 * if the requesting peer is lost, so it can still undo a change when that peer or another asks again.
 */
export function exposeRolloutTarget(site: HandleOfSite): Offer {
  const sharing = relay(({ share }) => {
    share(site);
    return site;
  });
  return hostable(sharing, empty);
}

/**
 * The rollout target of another peer, which must offer it. Connect it to a `Rollout` together with those of all other
 * peers.
 */
export function remoteRolloutTarget(remoteComponents: RemoteComponents, to: Address): Relay {
  const elsewhere = relay(() => {
    throw new TypeError('the rollout target of another peer cannot be set up here');
  });
  return remote(elsewhere, { host: remoteComponents, to, init: empty });
}
