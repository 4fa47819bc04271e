import { minuteMs, secondMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { listed } from '../words.ts';

export const dnsRows: readonly Row[] = [
  row({
    id: 'dns',
    severity: 'warning',
    alert: { name: 'DnsFailing', afterMs: 30 * secondMs },
    when: 'the records of `dns.names` cannot be read or changed',
    nextStep: 'Check `dns.names` and `dns.provider` in the policy, and what the key may do.',
    source: 'dns',
    *find({ problem }) {
      if (problem !== undefined) yield { cause: `DNS does not follow the peers: ${problem}` };
    },
  }),
  row({
    id: 'dns-address/PEER',
    severity: 'warning',
    alert: { name: 'DnsAddressUnknown', afterMs: 5 * minuteMs },
    when: 'other peers reach a peer at a host name or a private address, so its public one is unknown',
    nextStep: 'Add `PEER=ADDRESS` to `dns.addresses` in the policy, or start the peer with `--public-address`.',
    source: 'dns',
    *find({ unknownPeers = [] }) {
      for (const name of unknownPeers)
        yield { name, cause: `Peer ${name} is not in DNS, because its public address is unknown` };
    },
  }),
  row({
    id: 'dns-records',
    severity: 'warning',
    alert: { name: 'DnsRecordsUnknown', afterMs: 15 * minuteMs },
    when: 'a name has A or AAAA records, and none of that type has a known address of a peer',
    nextStep: 'Add the addresses of your servers to `dns.addresses` in the policy, or delete those records.',
    source: 'dns',
    *find({ foreignSets = [] }) {
      if (foreignSets.length === 0) return;
      yield {
        cause: `The records of ${listed(foreignSets)} have no known address of a peer, so a dead one would stay`,
      };
    },
  }),
  row({
    id: 'dns-proxied',
    severity: 'warning',
    alert: { name: 'ProxiesUntrusted', afterMs: 15 * minuteMs },
    when: 'a name is proxied at Cloudflare, and neither the policy nor the option of a peer trusts any proxy',
    nextStep: 'Add `proxies: cloudflare` to the policy.',
    source: 'dns',
    *find({ untrustedNames = [] }) {
      if (untrustedNames.length === 0) return;
      yield {
        cause: `Cloudflare proxies ${listed(untrustedNames)} and is not trusted, so visitors share rate limits and password blocks`,
      };
    },
  }),
];
