import { type Bytes, emptyBytes, encodeLasting, type Key } from '../../../foundation/base/index.ts';
import { type NetChange, netChange } from '../../command/index.ts';
import type { Cause } from '../commands/causes.ts';
import { type Item, noExpiry } from '../item.ts';
import { changeOverheadBytes } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import type { ChangeRecorder, Trial } from '../trial.ts';
import type { KeptTrial } from './keptTrials.ts';
import { versionOf } from './scriptEffects.ts';

type Open<Field extends keyof NetChange> = NetChange[Field] extends readonly (infer Entry)[] ? Entry[] : never;

const noItem = { bytes: emptyBytes, at: 0, end: 0 };

/** Collects what the scripts of a trial read and write, and makes their net change of it. */
export class ChangeBuilder implements ChangeRecorder {
  readonly #data: StateData;
  readonly #firstVersion: number;
  readonly #keys: Open<'keys'> = [];
  readonly #indexes = new Map<Key, number>();
  readonly #scripts: Open<'scripts'> = [];
  readonly #causes: Open<'causes'> = [];
  readonly #writes: Open<'writes'> = [];
  readonly #items: (Item | undefined)[] = [];
  /** The step of the first write, by the index of its key. */
  readonly #firstSteps: (number | undefined)[] = [];
  /** Its size so far, without the rows. */
  bytes = 0;

  constructor(data: StateData, firstVersion: number) {
    this.#data = data;
    this.#firstVersion = firstVersion;
  }

  get scriptCount(): number {
    return this.#scripts.length;
  }

  /** Returns the index of a key. The first call for it must come before its first write. */
  touch(key: Key): number {
    const known = this.#indexes.get(key);
    if (known !== undefined) return known;

    this.bytes += key.length + changeOverheadBytes;
    this.#indexes.set(key, this.#keys.length);
    this.#firstSteps.push(undefined);
    return this.#keys.push({ key, version: versionOf(this.#data, key) }) - 1;
  }

  /** Returns the version that a key had before the trial. */
  versionAt(index: number): number {
    return this.#keys[index]!.version;
  }

  /** Whether a script before the current one has written a key. */
  hasWritten(key: Key): boolean {
    const index = this.#indexes.get(key);
    return index !== undefined && (this.#firstSteps[index] ?? this.#step) < this.#step;
  }

  keyAt(index: number): Key {
    return this.#keys[index]!.key;
  }

  add(key: Key, item: Item | undefined, cause: Cause, isNew: boolean): void {
    const index = this.touch(key);
    const step = this.#step;
    this.#firstSteps[index] ??= step;

    this.#writes.push({ key: index, step, cause: this.#indexOfCause(cause, isNew), item: item?.slice ?? noItem });
    this.#items.push(item);
    this.bytes += (item?.rowLength ?? 0) + changeOverheadBytes;
  }

  /** The current script has ended. `touched`: the indexes of its keys. */
  addScript(place: number, result: Bytes, touched: Iterable<number>): void {
    this.#scripts.push({ place, step: this.#step, result, span: this.#spanOf(touched) });
    this.bytes += result.length;
  }

  /** Returns undefined if the change takes more than `bytesMax`. The writes of the trial must still be in place. */
  build(trial: Trial, timeMs: number, follows: number | undefined, bytesMax: number): KeptTrial | undefined {
    const rows = this.bytes > bytesMax ? undefined : this.#rowsOf(trial, bytesMax - this.bytes);
    if (rows === undefined) return undefined;

    const { homes } = this.#data.elements;
    const change: NetChange = {
      firstVersion: this.#firstVersion,
      follows,
      keys: this.#keys,
      scripts: this.#scripts,
      causes: this.#causes,
      writes: this.#writes,
      emptied: trial.elements.emptied.map((home) => this.touch(homes.ownerOf(home))),
      rows,
    };

    let dueAtMs = noExpiry;
    for (const items of [trial.oldItems.values(), this.#items])
      for (const item of items) dueAtMs = Math.min(dueAtMs, item?.dueAtMs ?? noExpiry);

    return { trial, timeMs, dueAtMs, change, encoded: encodeLasting(netChange, change), items: this.#items };
  }

  get #step(): number {
    return this.#data.version - this.#firstVersion;
  }

  /** There are only a few. */
  #indexOfCause(cause: Cause, isNew: boolean): number {
    const causes = this.#causes;
    for (let i = 0; i < causes.length; i++) if (causes[i]!.cause === cause && causes[i]!.isNew === isNew) return i;

    return causes.push({ cause, isNew }) - 1;
  }

  /** Libraries pass the empty key for one that they do not need. */
  #spanOf(touched: Iterable<number>): readonly number[] {
    let lowest: number | undefined;
    let highest = 0;

    for (const index of touched) {
      const key = this.keyAt(index);
      if (key === '') continue;

      if (lowest === undefined || key > this.keyAt(highest)) highest = index;
      if (lowest === undefined || key < this.keyAt(lowest)) lowest = index;
    }

    return lowest === undefined ? [] : [lowest, highest];
  }

  /** Replicas remove the rows of a collection that is gone by themselves. */
  #rowsOf(trial: Trial, bytesMax: number): Open<'rows'> | undefined {
    const { elements } = this.#data;
    const rows: Open<'rows'> = [];
    let bytes = 0;

    for (const { home, name, old, value } of trial.elements.rows) {
      const owner = elements.homes.ownerOf(home);
      if (value === undefined && (old === undefined || this.#data.find(owner)?.isPlain !== false)) continue;

      bytes += name.length + (value?.length ?? 0) + changeOverheadBytes;
      if (bytes > bytesMax) return undefined;

      const slice = value && { bytes: value, at: 0, end: value.length };
      rows.push({ key: this.touch(owner), name, value: slice, isNew: old === undefined });
    }

    return rows;
  }
}
