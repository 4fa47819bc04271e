import { PieceWriter, type SystemRecord } from '../../management/backup/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';

/** Sends records of the system from a backup to a peer. `check`: only asks whether they can be restored. */
export async function sendRecords(records: readonly SystemRecord[], flags: PeerFlags, check: boolean): Promise<void> {
  const body = Buffer.from(new PieceWriter().write({ kind: 'records', records }));
  const response = await fetchText(check ? '/records?check' : '/records', flags, 'PUT', body, deployKeyIn(flags.data));

  const [, ...warnings] = (await response.text()).trim().split('\n');
  for (const warning of warnings) console.error(warning);
}
