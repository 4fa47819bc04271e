import { type NetworkReport, pathTextOf, roundTripTextOf } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { printJson, table } from '../core/format.ts';

/** Prints the path and the round trip between each two peers, and how to open what is blocked. */
export async function network(flags: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const report = await fetchJson<NetworkReport>('/network', flags);
  if (flags.json) return printJson(report);

  const { pairs, problems } = report;
  const rows = pairs.map((pair) => [pair.from, pair.to, pathTextOf(pair), roundTripTextOf(pair)]);
  console.log(rows.length === 0 ? 'There is no other peer.' : table(['FROM', 'TO', 'PATH', 'ROUND TRIP'], rows));

  for (const { text, rules } of problems) console.log(['', text, ...rules.map((rule) => `  ${rule}`)].join('\n'));
}
