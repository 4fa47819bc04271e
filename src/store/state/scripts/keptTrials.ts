import { type ByteSlice, type Bytes, bytesEqual, contains, type Key } from '../../../foundation/base/index.ts';
import { type Command, type Footprint, footprintOf, isSimple, type NetChange } from '../../command/index.ts';
import type { Item } from '../item.ts';
import { netChangePauseMs } from '../limits.ts';
import { countsKeys } from '../transactions/lockConflicts.ts';
import type { Trial } from '../trial.ts';

/** The trial of an entry that the leader has proposed. */
export interface KeptTrial {
  readonly trial: Trial;
  readonly timeMs: number;
  /** When a purge must visit the first of the items that it has replaced or written. */
  readonly dueAtMs: number;
  readonly change: NetChange;
  readonly encoded: Bytes;
  /** The item of each of `change.writes`. */
  readonly items: readonly (Item | undefined)[];
}

/**
 * The trials whose writes stay in a leader's state until their entries are applied. Anything else that could see those
 * writes reverts them first, and their entries are then applied as on a follower (SCRIPT-9).
 */
export class KeptTrials {
  /** The oldest first. Each has run on top of those before it. */
  #all: KeptTrial[] = [];
  /** Until this log time entries get commands, of which each script can fail alone. */
  pausedUntilMs = 0;

  get count(): number {
    return this.#all.length;
  }

  get last(): KeptTrial | undefined {
    return this.#all.at(-1);
  }

  /** A trial was wasted, and the same would happen to the next one. */
  pauseAfter(timeMs: number): void {
    this.pausedUntilMs = timeMs + netChangePauseMs;
  }

  add(kept: KeptTrial): void {
    this.#all.push(kept);
  }

  includes(kept: KeptTrial): boolean {
    return this.#all.includes(kept);
  }

  hasWritten(key: Key): boolean {
    return this.#all.some(({ trial }) => trial.oldItems.has(key));
  }

  /** Returns the item of a key in the applied state, which has `current` unless a trial has written the key. */
  appliedItemOf(key: Key, current: Item | undefined): Item | undefined {
    const first = this.#all.find(({ trial }) => trial.oldItems.has(key));
    return first === undefined ? current : first.trial.oldItems.get(key);
  }

  /** Returns the oldest trial if an entry has its change. */
  trialOf({ bytes, at, end }: ByteSlice): KeptTrial | undefined {
    const [first] = this.#all;
    return first !== undefined && bytesEqual(first.encoded, bytes.subarray(at, end)) ? first : undefined;
  }

  /** The writes of the oldest trial belong to the applied state from now on. */
  adoptFirst(): void {
    this.#all.shift();
  }

  revert(): void {
    if (this.#all.length === 0) return;

    for (const { trial } of this.#all.reverse()) trial.revert();
    this.#all = [];
  }

  /** The state in memory was dropped, and their writes with it. */
  clear(): void {
    this.#all = [];
  }

  /** Called before a command is executed or answered on the applied state. */
  yieldTo(command: Command): void {
    if (this.#all.length > 0 && this.#maySee(command)) this.revert();
  }

  /** Called when log time advances. A trial is adopted only at its own time. */
  yieldToTime(timeMs: number): void {
    if (this.#all.some((kept) => kept.timeMs < timeMs)) this.revert();
  }

  /** All replicas must remove the same expired keys, also those that a trial has replaced. */
  yieldToPurge(timeMs: number): void {
    if (this.#all.some(({ dueAtMs }) => dueAtMs <= timeMs)) this.revert();
  }

  #maySee(command: Command): boolean {
    // A script that reads yields for each of its commands.
    if (command.kind === 'openSession' || command.kind === 'readScript') return false;

    const namesItsKeys = isSimple(command) || command.kind === 'transaction' || command.kind === 'scriptEffects';
    return !namesItsKeys || countsKeys(command) || maySwapHomes(command) || this.#meets(footprintOf(command));
  }

  #meets({ reads, writes, ranges, clears }: Footprint): boolean {
    const hasWritten = (key: Key): boolean => this.hasWritten(key);
    if (clears || reads.some(hasWritten) || writes.some(hasWritten)) return true;

    const written = ranges.length === 0 ? [] : this.#all.flatMap(({ trial }) => [...trial.oldItems.keys()]);
    return ranges.some((range) => written.some((key) => contains(range, key)));
  }
}

/** A cell with many displaced keys then looks at all of them. */
function maySwapHomes(command: Command): boolean {
  if ('commands' in command) return command.commands.some(maySwapHomes);

  return command.kind === 'rename' || command.kind === 'adoptRows';
}
