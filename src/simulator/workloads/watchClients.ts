import {
  type Bytes,
  contains,
  fullRange,
  parse,
  prefixRange,
  type Random,
  type Range,
  reservedFrom,
} from '../../foundation/base/index.ts';
import { type ChangePosition, type ChangeRow, operationResult } from '../../store/command/index.ts';
import {
  type ChangeEvent,
  ChangeFeed,
  type ChangesAnswer,
  changesCommand,
  type Piece,
  type Reply,
  rangeBehind,
} from '../../store/router/index.ts';
import { seededRandom } from '../seededDraw.ts';
import { answerIn, type Subject } from './actor.ts';

const timeoutMs = 4_000;
const retryMs = 300;
const pollMs = 200;
/** The watched ranges: everything, including reservations; a part of the clients' keys; one key. */
const watched: readonly Wanted[] = [
  { ...fullRange, locks: true },
  { ...prefixRange('k0'), locks: false },
  { ...prefixRange('bank/1'), locks: false },
];

/** Which changes a client watches. */
interface Wanted extends Range {
  readonly locks: boolean;
}

/** All changes in all cells, as the states report them after each applied entry. */
export class ChangeRecord {
  readonly #seen = new Set<string>();
  readonly #byKey = new Map<string, ChangeRow[]>();

  /**
   * A replica applied an entry. `changes` returns what has changed since that position. The first replica to apply it
   * counts.
   */
  note(cell: string, index: number, changes: () => Bytes): void {
    const place = `${cell}/${index}`;
    if (this.#seen.has(place)) return;

    this.#seen.add(place);
    const parsed = parse(operationResult, changes());
    if (!parsed.ok || parsed.value.kind !== 'done' || parsed.value.answer.kind !== 'changes') return;

    for (const change of parsed.value.answer.changes) {
      // Clients are never told about the system's own records.
      if (change.key >= reservedFrom) continue;
      const known = this.#byKey.get(change.key);
      if (known === undefined) this.#byKey.set(change.key, [change]);
      else known.push(change);
    }
  }

  /** The changes of each key, in order. */
  get all(): ReadonlyMap<string, readonly ChangeRow[]> {
    for (const changes of this.#byKey.values()) changes.sort(byPlace);
    return this.#byKey;
  }
}

function byPlace(a: ChangePosition, b: ChangePosition): number {
  return a.index - b.index || a.offset - b.offset;
}

/** Whether the run of a seed has watch clients. */
export function isWatched(seed: number, probability: number): boolean {
  return probability > 0 && seededRandom(seed, 0x5bd1e995).chance(probability);
}

/** The events that one watch client received, in order, and the positions at which it began. */
interface Account {
  readonly name: string;
  readonly locks: boolean;
  readonly begun: readonly Piece[];
  readonly told: { readonly changeEvent: ChangeEvent; readonly next: ChangePosition }[];
}

/**
 * Clients that watch ranges while everything fails. Each must be told every change of a key once and in order, unless
 * it was told that it missed some (WATCH-1). In the end it must know all changes.
 */
export class WatchClients {
  readonly #subject: Subject;
  readonly #random: Random;
  readonly #record: ChangeRecord;
  readonly #accounts: Account[] = [];
  #checkedMs = Number.NEGATIVE_INFINITY;
  #untold = 0;

  constructor(subject: Subject, seed: number, record: ChangeRecord) {
    this.#subject = subject;
    this.#random = seededRandom(seed, 0x165667b1);
    this.#record = record;
  }

  start(): void {
    for (const [i, wanted] of watched.entries()) {
      this.#subject.after(this.#random.below(5_000), () => this.#begin(`watch-${i}`, wanted, []));
    }
  }

  /** Number of changes that watch clients were not told yet. It is updated at intervals. */
  get untold(): number {
    if (this.#subject.nowMs >= this.#checkedMs + pollMs) {
      this.#checkedMs = this.#subject.nowMs;
      this.#untold = this.#judge((left) => (typeof left === 'number' ? left : 0)).reduce((sum, one) => sum + one, 0);
    }
    return this.#untold;
  }

  /** Reported changes that differ from what happened, one sentence each. */
  get violations(): readonly string[] {
    return this.#judge((left) => left).filter((left) => typeof left === 'string');
  }

  #judge<T>(of: (left: number | string) => T): T[] {
    const found: T[] = [];
    const changes = this.#record.all;
    for (const account of this.#accounts) {
      for (const [key, all] of changes) {
        const begun = account.begun.find((piece) => contains(piece, key));
        if (begun === undefined) continue;
        const wanted = account.locks ? all : all.filter(({ kind }) => kind !== 'lock' && kind !== 'release');
        found.push(of(follow(account, key, wanted, begun.since)));
      }
    }
    return found;
  }

  #begin(name: string, rest: Wanted, known: Piece[]): void {
    const { locks } = rest;
    this.#ask(rest, undefined, (answer) => {
      if (answer === undefined) return this.#subject.after(retryMs, () => this.#begin(name, rest, known));

      const { from, to, next } = answer;
      known.push({ from, to, since: next });

      const behind = rangeBehind(rest, to);
      if (behind !== undefined) return this.#begin(name, { ...behind, locks }, known);

      const account: Account = { name, locks, begun: [...known], told: [] };
      this.#accounts.push(account);
      this.#pursue(account, new ChangeFeed(known), new Set());
    });
  }

  /**
   * Requests the changes of every piece that has no open request. Sometimes the state passes through a resume token, as
   * if another program continued.
   */
  #pursue(account: Account, before: ChangeFeed, open: Set<Piece>): void {
    const resumed = open.size === 0 && this.#random.chance(0.1) ? ChangeFeed.resume(before.token) : undefined;
    const changeFeed = resumed ?? before;
    for (const piece of changeFeed.pieces) {
      if (open.has(piece)) continue;
      open.add(piece);
      this.#ask({ ...piece, locks: account.locks }, piece.since, (answer) => {
        if (answer === undefined) {
          return this.#subject.after(retryMs, () => {
            open.delete(piece);
            this.#pursue(account, changeFeed, open);
          });
        }
        open.delete(piece);
        for (const changeEvent of changeFeed.advance(piece, answer))
          account.told.push({ changeEvent, next: answer.next });
        this.#pursue(account, changeFeed, open);
      });
    }
  }

  #ask(wanted: Wanted, since: ChangePosition | undefined, done: (answer: ChangesAnswer | undefined) => void): void {
    const told = (reply: Reply | 'lost'): void => {
      const answer = answerIn(reply);
      done(answer?.kind === 'changes' ? answer : undefined);
    };
    const command = { ...changesCommand(wanted, since, wanted.locks), rowsMax: this.#random.between(1, 8) };
    if (this.#subject.ask(command, timeoutMs, told) === undefined)
      this.#subject.after(retryMs, () => this.#ask(wanted, since, done));
  }
}

/**
 * Compares the changes that a client was told of a key with what happened. Returns the number of changes that it was
 * not told yet, or a sentence on what is wrong.
 */
function follow(
  { name, told }: Account,
  key: string,
  all: readonly ChangeRow[],
  begun: ChangePosition,
): number | string {
  const placeOf = (place: ChangePosition): number => {
    const found = all.findIndex((change) => byPlace(change, place) >= 0);
    return found < 0 ? all.length : found;
  };
  let at = placeOf(begun);
  for (const { changeEvent, next } of told) {
    const { change, range } = changeEvent;
    if (change === undefined) {
      if (contains(range, key)) at = Math.max(at, placeOf(next));
    } else if (change.key === key) {
      const expected = all[at++];
      if (expected === undefined || !isSame(expected, change)) {
        const text = expected === undefined ? 'nothing' : textOf(expected);
        return `WATCH-1: ${name} was told of ${textOf(change)} in ${key}, where ${text} came next`;
      }
    }
  }
  return all.length - at;
}

function isSame(a: ChangeRow, b: ChangeRow): boolean {
  return byPlace(a, b) === 0 && a.kind === b.kind && a.version === b.version;
}

function textOf({ kind, index, offset, version }: ChangeRow): string {
  return `${kind} ${version} at ${index}/${offset}`;
}
