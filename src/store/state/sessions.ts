import {
  assert,
  type Bytes,
  bytes,
  copyBytes,
  encode,
  f64,
  IntMap,
  type Key,
  levelFor,
  list,
  parse,
  record,
  varint,
} from '../../foundation/base/index.ts';
import { forgotten } from './commands/cachedResults.ts';
import {
  resultBytesMax,
  sessionIdleMsMin,
  sessionResultBytesMax,
  sessionResultsMax,
  sessionsKept,
  sessionsMax,
  shortResultBytes,
} from './limits.ts';
import type { CellRow } from './storage/cellRow.ts';

export interface Session {
  readonly id: string;
  /** Operations below this sequence are not remembered and never executed. */
  floor: number;
  /** Log time of its last operation. */
  lastUsedMs: number;
  /** Encoded results of executed and cancelled operations, by sequence. */
  readonly results: IntMap<Bytes>;
  resultBytes: number;
}

const sessionName = /^[!-~]{1,64}$/;

const sessionRow = record({
  floor: varint,
  lastUsedMs: f64,
  results: list(record({ sequence: varint, result: bytes })),
});

/**
 * The sessions of a cell. Each one keeps the results of all its executed operations, not only of the last one, so that
 * no operation is executed twice, however its copies are delayed. Sessions change only through the log, also when they
 * drop results.
 */
export class Sessions {
  readonly #sessions = new Map<string, Session>();
  /** Sessions that were changed or removed since the last checkpoint. */
  readonly #changed = new Set<string>();

  get(id: string): Session | undefined {
    return this.#sessions.get(id);
  }

  /** Opens a session. Undefined if there are too many sessions in recent use, or if the name is invalid. */
  open(id: string, timeMs: number, level: number): Session | undefined {
    if (!sessionName.test(id)) return undefined;

    // After a merge there can be more sessions than the limit. The unused ones are removed here.
    const hasRoom = this.#sessions.size < sessionsKept || this.#makeRoom(timeMs);
    if (!hasRoom && (level < levelFor.manySessions || this.#sessions.size >= sessionsMax)) return undefined;

    const session: Session = { id, floor: 0, lastUsedMs: timeMs, results: new IntMap(), resultBytes: 0 };
    this.#sessions.set(id, session);
    this.#changed.add(id);
    return session;
  }

  touch(session: Session, timeMs: number): void {
    session.lastUsedMs = timeMs;
    this.#changed.add(session.id);
  }

  /** Drops the results below this sequence, because the client has received them. */
  acknowledge(session: Session, below: number): void {
    if (below <= session.floor) return;
    if (below - session.floor <= session.results.size) {
      for (let sequence = session.floor; sequence < below; sequence++) this.#drop(session, sequence);
    } else {
      for (const sequence of session.results.keys()) if (sequence < below) this.#drop(session, sequence);
    }
    session.floor = below;
  }

  /**
   * Stores the result of an operation. If the results take too much memory, the oldest are replaced by a short note
   * that the operation was executed. If there are too many, the oldest are dropped completely. Results live longer than
   * other data that is created at the same time, so they must not share a slab with it.
   */
  keep(session: Session, sequence: number, whole: Bytes): void {
    assert(!session.results.has(sequence), 'TX-1: an operation is executed twice');
    assert(sequence >= session.floor, 'TX-1: an operation is executed below the mark of its session');

    // The row of a session must fit into a message of a snapshot.
    const result = whole.length > resultBytesMax ? forgotten : whole;
    session.results.set(sequence, result);
    session.resultBytes += result.length;
    if (session.resultBytes > sessionResultBytesMax) this.#blank(session, sequence);

    const othersBytes = session.resultBytes - result.length;
    if (session.results.size > sessionResultsMax || othersBytes > sessionResultBytesMax) this.#shorten(session);
  }

  /** The rows of all sessions, for another cell that takes them over. */
  *rows(prefix: Key): Iterable<CellRow> {
    for (const [id, session] of this.#sessions) yield { key: prefix + id, value: encodeSession(session) };
  }

  /** The rows of the sessions that changed since the last call. Undefined for removed ones. */
  freeze(prefix: Key, rows: CellRow[]): void {
    for (const id of this.#changed) {
      const session = this.#sessions.get(id);
      rows.push({ key: prefix + id, value: session === undefined ? undefined : encodeSession(session) });
    }
    this.#changed.clear();
  }

  clear(): void {
    this.#sessions.clear();
    this.#changed.clear();
  }

  /** Restores a session from its row. Returns false if the row is invalid. */
  restore(id: string, row: Bytes): boolean {
    // One copy for all results, because there may be many thousands.
    const parsed = parse(sessionRow, copyBytes(row));
    if (!parsed.ok) return false;

    const { floor, lastUsedMs } = parsed.value;
    const session: Session = { id, floor, lastUsedMs, results: new IntMap(), resultBytes: 0 };
    for (const { sequence, result } of parsed.value.results) {
      session.results.set(sequence, result);
      session.resultBytes += result.length;
    }

    this.#sessions.set(id, session);
    return true;
  }

  #drop(session: Session, sequence: number): void {
    const result = session.results.get(sequence);
    if (result === undefined) return;
    session.results.delete(sequence);
    session.resultBytes -= result.length;
  }

  /**
   * Replaces older results by a note that the operation was executed. The operations between them that are still
   * waiting were not executed and can be retried. This frees half of the limit, so that it happens rarely. The result
   * of `latest` is always kept, and so are short ones: some of them say that an operation was not executed.
   */
  #blank(session: Session, latest: number): void {
    for (const sequence of sequencesOf(session)) {
      if (session.resultBytes <= sessionResultBytesMax / 2) return;
      if (sequence === latest || session.results.get(sequence)!.length <= shortResultBytes) continue;
      this.#drop(session, sequence);
      session.results.set(sequence, forgotten);
      session.resultBytes += forgotten.length;
    }
  }

  /** Drops the older half of the results. */
  #shorten(session: Session): void {
    const sequences = sequencesOf(session);
    const middle = Math.floor(sequences.length / 2);
    for (const sequence of sequences.slice(0, middle)) this.#drop(session, sequence);
    session.floor = Math.max(session.floor, sequences[middle]!);
  }

  /**
   * Removes the sessions that were not used for the longest time, if that is long enough that no copy of their opening
   * can still arrive. Returns false if there are none.
   */
  #makeRoom(timeMs: number): boolean {
    const idle = [...this.#sessions.values()].filter(({ lastUsedMs }) => timeMs - lastUsedMs >= sessionIdleMsMin);
    const tooMany = this.#sessions.size - sessionsKept + 1;
    for (const { id } of idle.sort(byLastUse).slice(0, tooMany)) {
      this.#sessions.delete(id);
      this.#changed.add(id);
    }
    return idle.length > 0;
  }
}

function sequencesOf({ results }: Session): number[] {
  return [...results.keys()].sort((a, b) => a - b);
}

function byLastUse(a: Session, b: Session): number {
  return a.lastUsedMs - b.lastUsedMs || (a.id < b.id ? -1 : 1);
}

function encodeSession(session: Session): Bytes {
  const results = [...session.results].map(([sequence, result]) => ({ sequence, result }));
  return encode(sessionRow, { floor: session.floor, lastUsedMs: session.lastUsedMs, results });
}
