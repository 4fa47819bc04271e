import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { levelFor } from '../../../foundation/base/index.ts';
import { type PeerFetch, runningPeer } from '../../httpApi/client/index.ts';
import { type CellReport, type StatusReport, systemHeader } from '../../httpApi/index.ts';
import type { BackupRecord } from '../index.ts';
import { type CellStream, endPause, openCell } from './cellStream.ts';
import { cellOpenMsMax, openAgainMs, silentMsMax } from './limits.ts';
import { SavingError } from './savingError.ts';

/** The peer through which a system is found. */
export interface SystemEntry {
  status(): Promise<StatusReport>;
  readonly fetch: PeerFetch;
  /** Called with the reason if a cell cannot be read for some time. */
  onWait(reason: string): void;
  /** The cells also send what the change log needs to continue them. */
  readonly isBase?: boolean;
}

/** The data of all users of a system: a snapshot of each cell. */
export interface Source {
  readonly cells: readonly CellStream[];
  /** Time in milliseconds within which all cells were pinned. */
  readonly spreadMs: number;
  /** False while older peers run, if there are several cells (BACKUP-1). */
  readonly hasWholeTransactions: boolean;
}

/** Pins all cells of users at their leaders in parallel, before the first row is read. */
export async function openSource(entry: SystemEntry): Promise<Source> {
  const opened = await untilOpen(entry, (report) => openAll(report, entry));
  if (typeof opened !== 'string') return opened;
  throw new SavingError(
    `Some cells could not be read within ${cellOpenMsMax / 1000} s: ${opened}. Check selfman status and try again.`,
  );
}

/** Pins the cell of the system's own records. Returns the reason if there is none or it cannot be read. */
export async function openRecords(entry: SystemEntry): Promise<CellStream | string> {
  if ((await entry.status()).reservedCell === undefined) return noCell;
  return untilOpen(entry, async (report) => {
    const { reservedCell } = report;
    if (reservedCell === undefined) return noCell;
    return (
      lackOf(reservedCell) ??
      openCell(reservedCell.cell, runningPeer(report, reservedCell.leader), fetchOf(report, entry))
    );
  });
}

const noCell = 'the system has no cell for them yet. It makes one when all its peers run this version or a newer one';

/** Tries again while something cannot be opened, for 30 s. Returns the last reason if it could not be opened. */
async function untilOpen<T extends object>(
  entry: SystemEntry,
  open: (report: StatusReport) => Promise<T | string>,
): Promise<T | string> {
  const beganMs = performance.now();
  for (let told = ''; ;) {
    const opened = await open(await entry.status());
    const waitedMs = performance.now() - beganMs;
    if (typeof opened !== 'string' || waitedMs > cellOpenMsMax) return opened;

    if (waitedMs > silentMsMax && opened !== told) {
      entry.onWait(opened);
      told = opened;
    }

    await sleep(openAgainMs);
  }
}

async function openAll(report: StatusReport, entry: SystemEntry): Promise<Source | string> {
  const stuck = report.cells.map(lackOf).find((reason) => reason !== undefined);
  if (stuck !== undefined) return stuck;

  const fetch = fetchOf(report, entry);
  const isSingle = report.cells.length === 1;
  const mustPause = !isSingle && report.featureLevel >= levelFor.votePauses;
  const pins = report.cells.map(({ cell, leader }) => ({
    cell,
    leader: runningPeer(report, leader),
    pause: mustPause ? randomUUID() : undefined,
  }));

  const beganMs = performance.now();
  const opened = await Promise.all(pins.map(({ cell, leader, pause }) => openCell(cell, leader, fetch, pause)));
  const spreadMs = performance.now() - beganMs;

  // BACKUP-1: no pause ends before all cells are pinned.
  const held = await Promise.all(
    pins.map(({ leader, pause }) => pause === undefined || endPause(pause, leader, fetch)),
  );
  const overlap = held.includes(false) ? 'the cells could not be pinned between two transactions' : undefined;

  const cells = opened.filter((one) => typeof one !== 'string');
  const trouble = opened.find((one) => typeof one === 'string') ?? gapOf(cells) ?? overlap;
  if (trouble === undefined) return { cells, spreadMs, hasWholeTransactions: isSingle || mustPause };

  for (const { close } of cells) close();
  return trouble;
}

/** Peers of another system refuse these requests, wherever the addresses lead from this machine. */
function fetchOf(report: StatusReport, entry: SystemEntry): PeerFetch {
  const headers = { [systemHeader]: report.systemId };
  const base = entry.isBase ? '&base' : '';
  return (peer, path, { signal }) => entry.fetch(peer, path + base, { signal, headers });
}

/** Why a cell is unavailable; undefined if it has a majority of its members. */
function lackOf({ cell, survivesFailuresNow, repairs }: CellReport): string | undefined {
  if (survivesFailuresNow >= 0) return undefined;
  const reasons = repairs.length === 0 ? '' : ` (${repairs.join(', ')})`;
  return `cell ${cell} has no majority of its members${reasons}`;
}

/** Passes every record of all cells to `take`. The records of one cell keep their order. */
export async function drain({ cells }: Source, take: (piece: BackupRecord) => Promise<void>): Promise<void> {
  try {
    await Promise.all(
      cells.map(async ({ pieces }) => {
        for await (const piece of pieces) await take(piece);
      }),
    );
  } finally {
    for (const { close } of cells) close();
  }
}

/** Checks that the cells cover each key exactly once. Otherwise a cell was split or merged while they were opened. */
function gapOf(cells: readonly CellStream[]): string | undefined {
  const sorted = cells.map(({ cell }) => cell).sort((a, b) => (a.from < b.from ? -1 : 1));
  let next: string | undefined = '';
  for (const { from, to } of sorted) {
    if (from !== next) return 'a cell was being split or merged';
    next = to;
  }
  return next === undefined ? undefined : 'a cell was being split or merged';
}
