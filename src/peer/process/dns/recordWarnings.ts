import type { AddressPlan, DnsPeer } from '../../../apps/hosting/index.ts';
import { dnsWarnedNamesMax } from './limits.ts';
import type { ComparedSet } from './managedNames.ts';

/** Returns the names and types that have records, but none with an address of a peer. A dead peer would stay there. */
export function foreignSetsIn(sets: readonly ComparedSet[], { owners }: AddressPlan): readonly string[] {
  const foreign = sets.filter(
    ({ present }) => present.length > 0 && !present.some((one) => Object.hasOwn(owners, one)),
  );

  return firstOf(foreign.map(({ name, type }) => `${name} (${type})`));
}

/** Returns the proxied names if a peer trusts no proxy. `proxies`: the setting of the policy. */
export function untrustedNamesIn(
  sets: readonly ComparedSet[],
  peers: readonly DnsPeer[],
  proxies: string | undefined,
): readonly string[] {
  const lacksTrust = proxies === undefined && peers.some(({ host }) => host?.trustsProxies === false);

  return lacksTrust ? firstOf(sets.filter(({ isProxied }) => isProxied).map(({ name }) => name)) : [];
}

function firstOf(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort().slice(0, dnsWarnedNamesMax);
}
