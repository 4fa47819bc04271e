import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checksumOfKey, contains, intersection, type Key, Writer } from '../../foundation/base/index.ts';
import { type ChangeChunk, ChangedKeys, changesIn, type RowChange, rowChange } from '../../store/state/index.ts';
import type { BeforeWrite } from './fileLines.ts';
import { bodiesIn, bytesOfFile, frameOf } from './frames.ts';
import { partitionBytesGoal, partitionsMax, spillBytesMax } from './limits.ts';

export type Changes = Pick<ChangeChunk, 'from' | 'to' | 'hasChanges' | 'hasSwaps' | 'body'>;

export interface PartitionsInit {
  readonly directory: string;
  readonly beforeWrite: BeforeWrite;
  /** Changes with a higher version are left out. */
  readonly lastVersion: number;
  /** Whether a stored key is wanted. */
  selects(key: Key): boolean;
  /** Yields the chunks after the base backup, without a gap. It is called twice. */
  chunks(): AsyncIterable<Changes>;
}

/** Keys that have swapped their elements, as a rename does. They are replayed together. */
interface Group {
  readonly keys: Key[];
  isSelected: boolean;
}

/** Divides the changes among files by their keys, so that the changes of each file fit in memory. */
export class ChangePartitions {
  count = 1;
  readonly #init: PartitionsInit;
  readonly #groups = new Map<Key, Group>();

  constructor(init: PartitionsInit) {
    this.#init = init;
  }

  /** Undefined if the key is not needed. */
  partitionOf(key: Key): number | undefined {
    const group = this.#groups.get(key);
    if (!(group?.isSelected ?? this.#init.selects(key))) return undefined;

    return this.count === 1 ? 0 : checksumOfKey(group?.keys[0] ?? key) % this.count;
  }

  async write(bytesGoal = partitionBytesGoal): Promise<void> {
    this.count = Math.min(partitionsMax, Math.max(1, Math.ceil((await this.#survey()) / bytesGoal)));
    const writers = Array.from({ length: this.count }, () => new Writer());

    for await (const chunk of this.#init.chunks()) {
      for (const change of this.#changesOf(chunk)) {
        if (change.kind === 'clear') for (const writer of writers) rowChange.write(writer, change);

        const partition = 'key' in change ? this.partitionOf(change.key) : undefined;
        if (partition !== undefined) rowChange.write(writers[partition]!, change);
      }

      await this.#spill(writers, spillBytesMax);
    }

    await this.#spill(writers, 1);
  }

  async read(partition: number): Promise<ChangedKeys> {
    const keys = new ChangedKeys();
    for await (const body of bodiesIn(bytesOfFile(this.#pathOf(partition))))
      for (const change of changesIn(body)) keys.apply(change);

    return keys;
  }

  /** Finds the groups, and returns the size of all changes. */
  async #survey(): Promise<number> {
    let bytes = 0;

    for await (const chunk of this.#init.chunks()) {
      bytes += chunk.body.length;
      if (!chunk.hasSwaps) continue;

      for (const change of this.#changesOf(chunk))
        if (change.kind === 'swapElements') this.#join(change.key, change.other);
    }

    return bytes;
  }

  #join(key: Key, other: Key): void {
    const [smaller, larger] = [this.#groupOf(key), this.#groupOf(other)].sort(
      (a, b) => a.keys.length - b.keys.length,
    ) as [Group, Group];
    if (smaller === larger) return;

    larger.isSelected ||= smaller.isSelected;
    for (const member of smaller.keys) {
      larger.keys.push(member);
      this.#groups.set(member, larger);
    }
  }

  #groupOf(key: Key): Group {
    const group = this.#groups.get(key) ?? { keys: [key], isSelected: this.#init.selects(key) };
    this.#groups.set(key, group);
    return group;
  }

  /** LOG-3: a transaction has one version in all its cells, so this has all of it or nothing. */
  *#changesOf(chunk: Changes): Generator<RowChange> {
    for (const change of chunk.hasChanges ? changesIn(chunk.body) : []) {
      if (change.kind === 'entryEnd' || change.version > this.#init.lastVersion) continue;

      if (change.kind === 'clear') yield { ...change, ...intersection(change, chunk) };
      else if (contains(chunk, change.key)) yield change;
    }
  }

  async #spill(writers: readonly Writer[], bytesMin: number): Promise<void> {
    for (const [partition, writer] of writers.entries()) {
      if (writer.length < bytesMin) continue;

      await this.#init.beforeWrite(writer.length);
      await appendFile(this.#pathOf(partition), frameOf(writer.peek()));
      writer.reset();
    }
  }

  #pathOf(partition: number): string {
    return join(this.#init.directory, `changes-${partition}`);
  }
}
