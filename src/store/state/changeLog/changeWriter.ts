import { type ByteSlice, type Key, type Range, reservedFrom, userEnd, Writer } from '../../../foundation/base/index.ts';
import type { Item } from '../item.ts';
import { chunkBytesGoal, chunkBytesMax } from '../limits.ts';
import { isNodeRow } from '../sortedSets/nodeRows.ts';
import { firstVersionAt } from '../versions.ts';
import { type LogPlace, type RowChange, rowChange } from './changeChunk.ts';
import type { ChangeLog } from './changeLog.ts';

/** The state of a cell, as far as its changes need it. */
export interface ChangeSource {
  /** That of the current operation. */
  readonly version: number;
  readonly isInTrial: boolean;
  readonly isDamaged: boolean;
  readonly intents: { readonly lowestUndecided: number };
}

interface OpenChunk {
  readonly after: LogPlace;
  readonly writer: Writer;
  hasChanges: boolean;
  hasSwaps: boolean;
}

/** Records the writes of one replica as chunks of the change log. Those of trials are left out. */
export class ChangeWriter {
  readonly #source: ChangeSource;
  #log: ChangeLog | undefined;
  #range: Range = { from: '', to: undefined };
  /** The end of the last entry. */
  #index = 0;
  #version = 0;
  #chunk: OpenChunk | undefined;
  #isMuted = false;

  constructor(source: ChangeSource) {
    this.#source = source;
  }

  get isOn(): boolean {
    return this.#log?.receiver !== undefined && !this.#isMuted && !this.#source.isInTrial;
  }

  /** Continues with a state that was loaded or split. The records of the system have no change log. */
  begin(log: ChangeLog | undefined, { from, to }: Range, index: number): void {
    this.#log = from < reservedFrom ? log : undefined;
    this.#range = { from, to: userEnd(to) };
    this.#index = index;
    this.#version = this.#source.version;
  }

  /** Runs writes that change no data, or that the caller records in another form. */
  mute(write: () => void): void {
    const wasMuted = this.#isMuted;
    this.#isMuted = true;
    write();
    this.#isMuted = wasMuted;
  }

  /** Without `item` the key is removed. */
  put(key: Key, item: Item | undefined, version = this.#source.version): void {
    if (!this.isOn) return;

    this.#add(item === undefined ? { kind: 'remove', version, key } : { kind: 'put', version, key, item: item.slice });
  }

  /** Without `value` the row is removed. A restore builds the rank index anew, so its nodes are left out. */
  putElement(key: Key, name: Key, value: ByteSlice | undefined, isNew: boolean, version = this.#source.version): void {
    if (!this.isOn || isNodeRow(name)) return;

    if (value === undefined) this.#add({ kind: 'removeElement', version, key, name });
    else this.#add({ kind: 'putElement', version, key, name, value, isNew });
  }

  removeElements(key: Key, version = this.#source.version): void {
    if (this.isOn) this.#add({ kind: 'removeElements', version, key });
  }

  /** An expiry has no version. That of the last operation may be from a time at which the key was still there. */
  expireElements(key: Key, { endsAtMs }: Item, remove: () => void): void {
    this.mute(remove);
    this.removeElements(key, Math.max(this.#source.version, firstVersionAt(endsAtMs)));
  }

  swapElements(key: Key, other: Key): void {
    if (this.isOn) this.#add({ kind: 'swapElements', version: this.#source.version, key, other });
  }

  clear(): void {
    if (this.isOn) this.#add({ kind: 'clear', version: this.#source.version, ...this.#range });
  }

  endEntry(index: number, version = this.#source.version): void {
    if (this.isOn) this.#add({ kind: 'entryEnd', index, version });
    this.#index = index;
    this.#version = version;

    if (this.#chunk !== undefined && this.#chunk.writer.length >= chunkBytesGoal) this.flush();
  }

  /** A chunk that may be wrong or is too large is dropped. Readers see the gap (LOG-1). */
  flush(): void {
    const chunk = this.#chunk;
    this.#chunk = undefined;
    this.#log?.open.delete(this);
    if (chunk === undefined || this.#source.isDamaged || chunk.writer.length > chunkBytesMax) return;

    const { after, writer, hasChanges, hasSwaps } = chunk;
    const last = { index: this.#index, version: this.#version };
    const closedVersion = Math.min(this.#source.version, this.#source.intents.lowestUndecided - 1);
    const body = writer.peek();
    this.#log?.receiver?.({ kind: 'chunk', ...this.#range, after, last, closedVersion, hasChanges, hasSwaps, body });
  }

  #add(change: RowChange): void {
    const chunk = this.#chunk ?? this.#open();
    chunk.hasChanges ||= change.kind !== 'entryEnd';
    chunk.hasSwaps ||= change.kind === 'swapElements';

    if (chunk.writer.length <= chunkBytesMax) rowChange.write(chunk.writer, change);
  }

  #open(): OpenChunk {
    const after = { index: this.#index, version: this.#version };
    this.#chunk = { after, writer: new Writer(), hasChanges: false, hasSwaps: false };
    this.#log?.open.add(this);
    return this.#chunk;
  }
}
