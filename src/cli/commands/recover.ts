import { refusalIn } from '../../management/httpApi/client/index.ts';
import type { CellReport, StatusReport } from '../../management/httpApi/index.ts';
import { noResponseError } from '../connection/httpClient.ts';
import { type NamedFlags, namedPeer } from '../connection/namedPeer.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { majorityAdvice } from '../connection/silence.ts';
import { Exit } from '../core/exit.ts';

interface RecoverFlags extends NamedFlags {
  readonly unsafe?: boolean;
  readonly loss?: string;
}

/** Without `--loss`, prints which data a recovery without a majority loses. With it, recovers the cell. */
export async function recover(cell: string, flags: RecoverFlags): Promise<void> {
  if (!flags.unsafe) {
    throw new Exit(
      2,
      'A recovery can lose acknowledged writes. If you can start the missing members again, do that instead. ' +
        'Otherwise add --unsafe to see what would be lost. That changes nothing yet.',
    );
  }

  const { name, url } = await namedPeer(flags);
  const query = `cell=${encodeURIComponent(cell)}`;
  if (flags.loss === undefined) {
    const { lost, index, sentence } = JSON.parse(await fetchBody(`${url}/recover?${query}`, 'GET')) as Loss;
    throw new Exit(
      1,
      `${describe(cell, name, lost, index)}\nTo accept this loss and recover the cell, add --loss "${sentence}"`,
    );
  }

  console.log(await fetchBody(`${url}/recover?${query}&loss=${encodeURIComponent(flags.loss)}`, 'POST'));
  const report = JSON.parse(await fetchBody(`${url}/status`, 'GET')) as StatusReport;
  // The status may not show the recovery yet.
  const others = (one: CellReport | undefined): boolean => one?.cell !== cell;
  const rest = {
    ...report,
    cells: report.cells.filter(others),
    reservedCell: others(report.reservedCell) ? report.reservedCell : undefined,
  };
  for (const line of majorityAdvice(rest)) console.log(line);
}

interface Loss {
  readonly lost: readonly string[];
  readonly index: number;
  readonly sentence: string;
}

function describe(cell: string, name: string, lost: readonly string[], index: number): string {
  const others = lost.join(' and ');
  return [
    'Nothing has been changed yet.',
    `If ${lost.length === 1 ? others : `one of ${others}`} can start again, start it instead: then nothing is lost.`,
    `Otherwise cell ${cell} can continue with the copy of peer ${name}, which ends at entry ${index} of the log.`,
    `Writes that only ${others} had would be lost for good, even if clients have already read them.`,
    `${others} must never start again after that. Delete ${lost.length === 1 ? 'its folder' : 'their folders'} first.`,
  ].join('\n');
}

async function fetchBody(url: string, method: 'GET' | 'POST'): Promise<string> {
  const response = await fetchPeer(url, { method }).catch(() => undefined);
  if (response === undefined) throw noResponseError(url);
  if (!response.ok) throw new Exit(1, await refusalIn(response));
  return (await response.text()).trim();
}
