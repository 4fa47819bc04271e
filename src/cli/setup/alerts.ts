import type { AlertTestReport } from '../../management/httpApi/index.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { table } from '../core/format.ts';

/** Has a peer call each URL below `alerts` in the policy. Exits with code 1 unless all accept. */
export async function testAlerts(flags: PeerFlags): Promise<void> {
  const response = await fetchText('/alerts/test', flags, 'POST');
  const results = (await response.json()) as readonly AlertTestReport[];

  const rows = results.map(({ receiver, peer, problem }) => [`alerts.${receiver}`, peer, problem ?? 'accepted']);
  console.log(table(['RECEIVER', 'FROM', 'RESULT'], rows));

  if (results.some(({ problem }) => problem !== undefined))
    throw new Exit(1, 'Not all receivers have accepted the test. Check their URLs in the policy.');
}
