import { nameOfPeer } from '../../foundation/membership/index.ts';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { type CellReport, type StatusReport, unavailableCells } from '../../management/httpApi/index.ts';
import { noResponseError } from '../connection/httpClient.ts';
import { type NamedFlags, namedPeer } from '../connection/namedPeer.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { majorityAdvice } from '../connection/silence.ts';
import { Exit } from '../core/exit.ts';

interface RecoverFlags extends NamedFlags {
  readonly unsafe?: boolean;
  readonly loss?: string;
  readonly lost?: string;
}

/** Recovers one cell, or all that have no majority. Without `--loss` or `--lost` it only prints what that loses. */
export async function recover(cell: string | undefined, flags: RecoverFlags): Promise<void> {
  if (!flags.unsafe) {
    throw new Exit(
      2,
      'A recovery can lose acknowledged writes. If you can start the missing members again, do that instead. ' +
        'Otherwise add --unsafe to see what would be lost. That changes nothing yet.',
    );
  }

  if ((cell === undefined ? flags.loss : flags.lost) !== undefined)
    throw new Exit(2, 'Use --loss with a cell, and --lost without one.');

  return cell === undefined ? recoverAll(flags) : recoverOne(cell, flags);
}

/** Each cell is checked first, so a refusal changes nothing. An interrupted command can be repeated. */
async function recoverAll(flags: RecoverFlags): Promise<void> {
  const { name, url, status } = await namedPeer(flags);
  const losses: Loss[] = [];
  for (const { cell } of unavailableCells(status)) losses.push(await lossOf(url, cell));
  if (losses.length === 0) throw new Exit(1, `No cell has lost its majority, as peer ${name} sees it.`);

  const lost = [...new Set(losses.flatMap((loss) => loss.lost.map(nameOfPeer)))].sort();
  if (!lost.every((peer) => flags.lost?.split(',').includes(peer))) {
    const outlook = `the store can continue with the copies of peer ${name}`;
    throw new Exit(
      1,
      `${describe(lost, outlook)}\nTo accept this loss and recover the store, add --lost ${lost.join(',')}`,
    );
  }

  for (const { cell, sentence } of losses) await accept(url, cell, sentence);
  console.log(`The store continues with the copies of ${name}. Start other peers to replicate it again.`);
  console.log('selfman apps data shows whether a database or a folder still waits for a lost peer.');
}

async function recoverOne(cell: string, flags: RecoverFlags): Promise<void> {
  const { name, url } = await namedPeer(flags);
  if (flags.loss === undefined) {
    const { lost, index, sentence } = await lossOf(url, cell);
    const outlook = `cell ${cell} can continue with the copy of peer ${name}, which ends at entry ${index} of the log`;
    throw new Exit(1, `${describe(lost, outlook)}\nTo accept this loss and recover the cell, add --loss "${sentence}"`);
  }

  console.log(await accept(url, cell, flags.loss));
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
  readonly cell: string;
  readonly lost: readonly string[];
  readonly index: number;
  readonly sentence: string;
}

async function lossOf(url: string, cell: string): Promise<Loss> {
  return JSON.parse(await fetchBody(`${url}/recover?cell=${encodeURIComponent(cell)}`, 'GET')) as Loss;
}

function accept(url: string, cell: string, sentence: string): Promise<string> {
  return fetchBody(`${url}/recover?cell=${encodeURIComponent(cell)}&loss=${encodeURIComponent(sentence)}`, 'POST');
}

function describe(lost: readonly string[], outlook: string): string {
  const others = lost.join(' and ');
  return [
    'Nothing has been changed yet.',
    `If ${lost.length === 1 ? others : `one of ${others}`} can start again, start it instead: then nothing is lost.`,
    `Otherwise ${outlook}.`,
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
