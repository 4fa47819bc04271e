import {
  type Bytes,
  concatBytes,
  encode,
  encodeLasting,
  type Infer,
  key,
  list,
  optional,
  parse,
  type Range,
  record,
  varint,
} from '../../foundation/base/index.ts';
import {
  type Answer,
  type ChangePosition,
  type ChangeRow,
  type Command,
  databaseOfRange,
  historyPlace,
} from '../command/index.ts';
import { changesBytesMax, changesRowsMax } from './limits.ts';

/**
 * A part of a range that one cell holds, or held at the last request, and the position up to which its changes are
 * known.
 */
export const piece = record({ from: key, to: optional(key), since: historyPlace });
export type Piece = Infer<typeof piece>;

const pieces = list(piece);
/**
 * Pieces never change, and from one change to the next mostly a single one is replaced, so their encodings are cached.
 */
const encoded = new WeakMap<Piece, Bytes>();

function bytesOfPiece(one: Piece): Bytes {
  const known = encoded.get(one) ?? encodeLasting(piece, one);
  encoded.set(one, known);
  return known;
}

export type ChangesAnswer = Answer & { readonly kind: 'changes' };

/** A change in a range; `change` is undefined if the history does not reach back far enough. */
export interface ChangeEvent {
  readonly change: ChangeRow | undefined;
  readonly range: Range;
}

/**
 * Requests the changes after a position, and waits for them; without a position, requests the current one. With `locks`
 * also those of reservations.
 */
export function changesCommand({ from, to }: Range, since: ChangePosition | undefined, locks: boolean): Command {
  const limits = { rowsMax: changesRowsMax, bytesMax: changesBytesMax };
  return { kind: 'changes', from, to, since, ...limits, waits: true, locks };
}

/**
 * Follows the changes of a range through all cells that hold it. It returns each change once, and those of a key in
 * order (WATCH-1). After each change `token` says from where another feed can continue.
 */
export class ChangeFeed {
  readonly #pieces: Set<Piece>;
  /** The cells of other databases are followed too, but their changes are left out (DB-2). */
  readonly #database: number;

  constructor(known: Iterable<Piece>) {
    this.#pieces = new Set(known);
    this.#database = Math.min(...[...this.#pieces].map(databaseOfRange));
  }

  /** Continues where another feed stopped; undefined if the bytes are not a valid token. */
  static resume(token: Bytes): ChangeFeed | undefined {
    const parsed = parse(pieces, token);
    return parsed.ok && parsed.value.length > 0 ? new ChangeFeed(parsed.value) : undefined;
  }

  /** The pieces whose changes are to be requested, each after its own position. */
  get pieces(): Iterable<Piece> {
    return this.#pieces;
  }

  get token(): Bytes {
    const sorted = [...this.#pieces].sort((a, b) => (a.from < b.from ? -1 : 1));
    // The encoding of `pieces`: their number, then each of them.
    return concatBytes([encode(varint, sorted.length), ...sorted.map(bytesOfPiece)]);
  }

  /**
   * Returns the changes in the answer for a piece, in order. If the cell holds only a part of the piece, the rest is
   * requested again.
   */
  *advance(command: Piece, { from, to, changes, next, missed }: ChangesAnswer): IterableIterator<ChangeEvent> {
    const range = { from, to };
    this.#pieces.delete(command);
    for (const rest of [before(command, from), rangeBehind(command, to)]) {
      if (rest !== undefined) this.#pieces.add({ ...rest, since: command.since });
    }

    let known = command;
    const moveTo = (since: ChangePosition): void => {
      this.#pieces.delete(known);
      known = { ...range, since };
      this.#pieces.add(known);
    };

    if (databaseOfRange(range) !== this.#database) return moveTo(next);

    moveTo(missed ? next : command.since);
    if (missed) yield { change: undefined, range };
    for (const change of changes) {
      moveTo({ index: change.index, offset: change.offset + 1 });
      yield { change, range };
    }

    moveTo(next);
  }
}

/** The part of a range before the keys that a cell holds. */
function before({ from }: Range, first: string): Range | undefined {
  return from < first ? { from, to: first } : undefined;
}

/** The part after them. */
export function rangeBehind(range: Range, to: string | undefined): Range | undefined {
  return to === undefined || to === range.to ? undefined : { from: to, to: range.to };
}
