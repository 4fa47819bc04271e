import { minuteMs, secondMs } from '../limits.ts';
import { type Row, row } from '../row.ts';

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
    nextStep: 'Add `PEER=ADDRESS` to `dns.addresses` in the policy.',
    source: 'dns',
    *find({ unknownPeers = [] }) {
      for (const name of unknownPeers)
        yield { name, cause: `Peer ${name} is not in DNS, because its public address is unknown` };
    },
  }),
];
