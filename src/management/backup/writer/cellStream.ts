import { userEnd } from '../../../foundation/base/index.ts';
import { type PeerFetch, refusalIn } from '../../httpApi/client/index.ts';
import { otherSystemStatus, type PeerReport } from '../../httpApi/index.ts';
import { type ArchivedCell, type BackupRecord, PieceReader } from '../index.ts';
import { pinMsMax } from './limits.ts';
import { SavingError } from './savingError.ts';

/** A cell as its leader sends it: its range and its position in the log, then all records. */
export interface CellStream {
  readonly cell: ArchivedCell;
  readonly pieces: AsyncGenerator<BackupRecord>;
  /** Releases the snapshot. */
  close(): void;
}

/** The user lacks a permission, so waiting does not help. */
class Forbidden extends SavingError {}

/**
 * Pins a cell at its leader. Returns the reason if the cell cannot be read now. Throws a
 * `SavingError` if the user may not read it. `pause`: the id under which the cell also pauses its votes.
 */
export async function openCell(
  cell: string,
  leader: PeerReport | undefined,
  ask: PeerFetch,
  pause?: string,
): Promise<CellStream | string> {
  if (!leader?.http) return `cell ${cell} has no leader with an HTTP address that this machine can reach`;
  try {
    return await pinned(cell, leader, ask, pause);
  } catch (error) {
    if (error instanceof Forbidden) throw error;
    const words = asWords(error);
    return words === 'fetch failed' || (error as Error).name === 'AbortError'
      ? `the peer that leads cell ${cell} does not answer over HTTP`
      : words;
  }
}

/** Returns whether the pause has held. Without an answer it ends by itself. */
export async function endPause(pause: string, leader: PeerReport | undefined, ask: PeerFetch): Promise<boolean> {
  if (leader === undefined) return false;

  const request = { signal: AbortSignal.timeout(pinMsMax) };
  const answer = ask(leader, `/backup-pause?${new URLSearchParams({ pause })}`, request).then((one) => one.json());
  return (await answer.catch(() => false)) === true;
}

async function pinned(
  cell: string,
  leader: PeerReport,
  ask: PeerFetch,
  pause: string | undefined,
): Promise<CellStream | string> {
  const use = new AbortController();
  const close = (): void => use.abort();
  const late = setTimeout(close, pinMsMax);
  const path = `/backup?${new URLSearchParams({ cell, ...(pause !== undefined && { pause }) })}`;
  const response = await ask(leader, path, { signal: use.signal }).finally(() => clearTimeout(late));
  if (response.status === otherSystemStatus)
    return `another system answers at ${leader.http}, the address of the leader of cell ${cell}`;

  if (!response.ok || response.body === null) {
    const refusal = await refusalIn(response);
    // One peer may also answer 403 for a host name that it does not know.
    if (response.status === 403 && refusal.startsWith('User ')) throw new Forbidden(refusal);
    return refusal.replace(/\.$/, '');
  }

  const pieces = piecesOf(response.body, cell);
  const first = await pieces.next();
  if (first.done || first.value.kind !== 'cell') {
    close();
    return `cell ${cell} was not sent from its beginning`;
  }

  const { to } = first.value.cell;
  return { cell: { ...first.value.cell, to: userEnd(to) }, pieces, close };
}

async function* piecesOf(body: ReadableStream<Uint8Array>, cell: string): AsyncGenerator<BackupRecord> {
  const reader = new PieceReader();
  let isWhole = false;
  try {
    for await (const chunk of body) {
      reader.add(chunk);
      for (let piece = must(reader.next()); piece !== undefined; piece = must(reader.next())) {
        isWhole = piece.kind === 'cellEnd';
        yield piece;
      }
    }
  } catch (error) {
    throw new SavingError(`The peer that sent cell ${cell} stopped in the middle (${asWords(error)}). Try again.`);
  }
  if (!isWhole) throw new SavingError(`The peer that sent cell ${cell} stopped in the middle. Try again.`);
}

function must<T>(result: { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: string }): T {
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

function asWords(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
