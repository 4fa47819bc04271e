import {
  type Bytes,
  encode,
  f64,
  type Infer,
  type Key,
  levelFor,
  list,
  oneOf,
  optional,
  parse,
  record,
  text,
} from '../../../foundation/base/index.ts';
import {
  type Command,
  footprintOf,
  type SimpleAnswer,
  type SimpleCommand,
  type ValueKind,
} from '../../command/index.ts';
import { awaitedKeysMax, claimMs, keyWaitersMax, leaseMsMax, waiterNameMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import type { CellRow } from '../storage/cellRow.ts';
import { validateKey } from '../validation.ts';

type Wait = SimpleCommand & { readonly kind: 'wait' };

/** The clients that wait for a key. `claimedUntilMs`: the key has elements for them, until that log time at most. */
const waiterRow = record({
  waiters: list(record({ id: text, of: oneOf(['list', 'sortedSet']), untilMs: f64 })),
  claimedUntilMs: optional(f64),
});
type WaiterRow = Infer<typeof waiterRow>;
type Waiter = WaiterRow['waiters'][number];

/**
 * The blocked clients of all peers that wait for keys of a cell. A key with elements for one of them is *claimed*: other
 * commands neither see nor take the elements before that client has had its turn (TX-26). A claim only delays commands,
 * so a registration may be dropped at any position of the log.
 */
export class Waiters {
  /** The blocked client whose attempt the current operation is. */
  current: string | undefined;
  readonly #rows = new Map<Key, WaiterRow>();
  readonly #claimed = new Set<Key>();
  /** Keys whose rows changed since the last checkpoint. */
  readonly #changed = new Set<Key>();

  get claims(): number {
    return this.#claimed.size;
  }

  /** When the next claim ends; infinite if there is none. */
  get nextEndMs(): number {
    let endMs = Number.POSITIVE_INFINITY;
    for (const key of this.#claimed) endMs = Math.min(endMs, this.#rows.get(key)!.claimedUntilMs!);
    return endMs;
  }

  /** Whether a command must wait for a blocked client. Commands that only add elements pass, so producers never wait. */
  blocks(command: Command): boolean {
    // A command of a run might see an element that an earlier one has added.
    const kept = command.kind === 'prepare' && command.how.isRun ? this.#rows : this.#claimed;
    return kept.size > 0 && meetsClaim(command, (key) => kept.has(key));
  }

  /** Whether it might have to wait after the writes of a trial, which claim nothing yet. */
  mayBlock(command: Command, isWritten: (key: Key) => boolean): boolean {
    return this.#rows.size > 0 && meetsClaim(command, (key) => this.#rows.has(key) && isWritten(key));
  }

  /** Adds, renews or ends a registration. `kind` is what the key holds. False if there is no room. */
  register(key: Key, waiter: Waiter, kind: ValueKind | undefined, timeMs: number): boolean {
    if (!this.#rows.has(key) && this.#rows.size >= awaitedKeysMax) this.#sweep(timeMs);
    const row = this.#rows.get(key);
    const others = row?.waiters.filter(({ id, untilMs }) => id !== waiter.id && untilMs > timeMs) ?? [];
    const hasRoom = others.length < keyWaitersMax && (row !== undefined || this.#rows.size < awaitedKeysMax);
    if (hasRoom) this.#update(key, [...others, waiter], kind, timeMs, row?.claimedUntilMs);
    return hasRoom;
  }

  /** A key holds a value of this kind now, or none. */
  onChange(key: Key, kind: ValueKind | undefined, timeMs: number): void {
    const row = this.#rows.size === 0 ? undefined : this.#rows.get(key);
    if (row !== undefined) this.#update(key, row.waiters, kind, timeMs, row.claimedUntilMs);
  }

  /** All keys are gone. */
  onClear(timeMs: number): void {
    for (const key of [...this.#claimed]) this.onChange(key, undefined, timeMs);
  }

  /** The current operation took elements of a key, which now holds this kind. The next client gets its full time. */
  onTaken(key: Key, kind: ValueKind | undefined, timeMs: number): void {
    const waiters = this.#rows.get(key)?.waiters.filter(({ id }) => id !== this.current);
    if (waiters !== undefined) this.#update(key, waiters, kind, timeMs, undefined);
  }

  /** Drops the clients that have not taken their elements in time. */
  endClaims(timeMs: number): void {
    if (this.#claimed.size === 0) return;
    for (const key of [...this.#claimed]) if (this.#rows.get(key)!.claimedUntilMs! <= timeMs) this.#set(key, undefined);
  }

  /** Drops all registrations, because the range of the cell changes. */
  dropAll(): void {
    for (const key of [...this.#rows.keys()]) this.#set(key, undefined);
  }

  /** The rows of what changed since the last call. */
  freeze(prefix: Key, rows: CellRow[]): void {
    for (const key of this.#changed) {
      const row = this.#rows.get(key);
      rows.push({ key: prefix + key, value: row === undefined ? undefined : encode(waiterRow, row) });
    }
    this.#changed.clear();
  }

  clear(): void {
    this.dropAll();
    this.#changed.clear();
  }

  /** Restores the clients of a key from its row. Returns false if the row is invalid. */
  restore(key: Key, row: Bytes): boolean {
    const parsed = parse(waiterRow, row);
    if (parsed.ok) this.#set(key, parsed.value);
    this.#changed.delete(key);
    return parsed.ok;
  }

  #update(
    key: Key,
    all: readonly Waiter[],
    kind: ValueKind | undefined,
    timeMs: number,
    endMs: number | undefined,
  ): void {
    const waiters = all.filter(({ untilMs }) => untilMs > timeMs);
    const claimedUntilMs = waiters.some(({ of }) => of === kind) ? (endMs ?? timeMs + claimMs) : undefined;
    this.#set(key, waiters.length === 0 ? undefined : { waiters, claimedUntilMs });
  }

  #set(key: Key, row: WaiterRow | undefined): void {
    if (row === undefined) this.#rows.delete(key);
    else this.#rows.set(key, row);
    if (row?.claimedUntilMs === undefined) this.#claimed.delete(key);
    else this.#claimed.add(key);
    this.#changed.add(key);
  }

  #sweep(timeMs: number): void {
    for (const [key, { waiters }] of this.#rows)
      if (waiters.every(({ untilMs }) => untilMs <= timeMs)) this.#set(key, undefined);
  }
}

function meetsClaim(command: Command, isClaimed: (key: Key) => boolean): boolean {
  const parts: readonly Command[] = 'commands' in command ? command.commands : [command];
  if (parts.some(({ kind }) => kind === 'wait')) return false;

  return parts.some((part) => {
    if (part.kind === 'collectionEdit' && (part.does.kind === 'push' || part.does.kind === 'score')) return false;

    const { reads, writes } = footprintOf(part);
    return reads.some(isClaimed) || writes.some(isClaimed);
  });
}

/**
 * Executes `wait`. A client that will move its element to another cell is not registered: the reads of that move would
 * wait for the client's own claim.
 */
export function wait(data: StateData, { key, of, waiter: id, leaseMs, target }: Wait): SimpleAnswer {
  const isValid = id.length <= waiterNameMax && leaseMs >= 0 && validateKey(key, data.level) === undefined;
  const isLocal = !data.isInTrial && (target === undefined || data.holds(target));
  if (data.level < levelFor.waiters || !isValid || !isLocal) return { kind: 'notDone' };

  data.waiters.current = id;
  const waiter = { id, of, untilMs: data.timeMs + Math.min(leaseMs, leaseMsMax) };
  const isRegistered = data.waiters.register(key, waiter, data.live(key)?.kind, data.timeMs);
  return isRegistered ? { kind: 'ok', version: data.version } : { kind: 'notDone' };
}
