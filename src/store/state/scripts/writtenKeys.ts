import { type Bytes, contains, type Key, parse } from '../../../foundation/base/index.ts';
import {
  appliedBatch,
  appliedGroup,
  type Command,
  command,
  type Footprint,
  footprintOf,
  type NetChange,
  netChange,
} from '../../command/index.ts';
import type { KeptTrial } from './keptTrials.ts';

/** The operations of an entry that are expected to be executed, and the keys that they may write. */
export class WrittenKeys {
  readonly #keys = new Set<Key>();
  readonly #sequences = new Map<string, Set<number>>();
  #clears = false;
  /** No more of its operations than these take a version of their own. */
  operationCount = 0;
  /** Its net change. `has` and `meets` ignore that. */
  change:
    | { readonly keys: WrittenKeys; readonly lastVersion: number; readonly kept: KeptTrial | undefined }
    | undefined;

  /** The keys of an encoded batch. */
  static of(batch: Bytes): WrittenKeys {
    const written = new WrittenKeys();
    const parsed = parse(appliedBatch, batch);
    for (const { bytes, at, end } of parsed.ok ? parsed.value.groups : []) {
      const group = parse(appliedGroup, bytes, at, end);
      if (!group.ok) continue;

      for (const { sequence, command: slice } of group.value.operations) {
        written.addOperation(group.value.session, sequence);
        const one = parse(command, slice.bytes, slice.at, slice.end);
        if (one.ok) written.add(one.value);
        written.operationCount++;
      }
    }

    const slice = parsed.ok ? parsed.value.change : undefined;
    const change = slice && parse(netChange, slice.bytes, slice.at, slice.end);
    if (change?.ok) written.addChange(change.value, undefined);
    return written;
  }

  addChange({ firstVersion, keys, writes, scripts }: NetChange, kept: KeptTrial | undefined): void {
    const written = new WrittenKeys();
    for (const { key } of writes) written.#keys.add(keys[key]!.key);

    this.change = { keys: written, lastVersion: firstVersion + scripts.at(-1)!.step, kept };
  }

  removeOperation(session: string, sequence: number): void {
    this.#sequences.get(session)?.delete(sequence);
  }

  addOperation(session: string, sequence: number): void {
    const sequences = this.#sequences.get(session) ?? new Set();
    this.#sequences.set(session, sequences.add(sequence));
  }

  hasOperation(session: string, sequence: number): boolean {
    return this.#sequences.get(session)?.has(sequence) ?? false;
  }

  add(one: Command): void {
    const { writes, clears } = footprintOf(one);
    this.addKeys(writes);
    this.#clears ||= clears;
  }

  addKeys(keys: Iterable<Key>): void {
    for (const key of keys) this.#keys.add(key);
  }

  get hasKeys(): boolean {
    return this.#clears || this.#keys.size > 0;
  }

  has(key: Key): boolean {
    return this.#clears || this.#keys.has(key);
  }

  meets({ reads, writes, ranges }: Footprint): boolean {
    if (this.#clears) return true;
    for (const key of reads) if (this.#keys.has(key)) return true;
    for (const key of writes) if (this.#keys.has(key)) return true;
    return ranges.some((range) => [...this.#keys].some((key) => contains(range, key)));
  }
}
