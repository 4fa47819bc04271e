import { configuredAddresses, typeOf } from '../../../apps/hosting/index.ts';
import { isReachedByIpv4, splitAddress } from '../../../foundation/base/index.ts';
import { entriesOfList } from '../../../management/autopilot/index.ts';
import type { PeerFetch } from '../../../management/httpApi/client/index.ts';
import type { PeerReport, StatusReport } from '../../../management/httpApi/index.ts';
import { addressQueryMsMax, contactsMax } from '../core/limits.ts';

/**
 * Returns the hosts at which clients on the internet reach a few peers, those with IPv4 first. It asks the peers,
 * because they write no reports before the first application.
 */
export async function publicHostsOf(
  { self, peers }: StatusReport,
  fetch: PeerFetch,
  dnsAddresses: string | undefined,
): Promise<readonly string[]> {
  const others = peers.filter((peer) => peer.status === 'alive' && peer.http !== '' && peer.id !== self.id);
  const asked = others.filter((peer) => !peer.isWithoutData).slice(0, contactsMax - 1);
  const reports = await Promise.all(asked.map(async (peer) => (await selfReportOf(peer, fetch)) ?? peer));

  const hosts = [self, ...reports].flatMap((peer) => {
    const host = { publicAddresses: 'publicAddresses' in peer ? peer.publicAddresses : undefined };
    const found = configuredAddresses({ ...peer, host }, entriesOfList(dnsAddresses));

    // The advertised host may be a name.
    const ipv4 = found.find((one) => typeOf(one) === 'A') ?? splitAddress(peer.http || peer.address).host;
    return [ipv4, ...found.filter((one) => typeOf(one) === 'AAAA').slice(0, 1)];
  });

  return [...new Set(hosts)].sort((a, b) => rankOf(a) - rankOf(b)).slice(0, contactsMax);
}

function rankOf(host: string): number {
  if (isReachedByIpv4(host)) return 0;
  return host.includes(':') ? 1 : 2;
}

function selfReportOf(peer: PeerReport, fetch: PeerFetch): Promise<StatusReport['self'] | undefined> {
  return fetch(peer, '/status', { signal: AbortSignal.timeout(addressQueryMsMax) })
    .then(async (response) => ((await response.json()) as StatusReport).self)
    .catch(() => undefined);
}
