import { emptyBytes, encode, type Key, prefixRange } from '../../../foundation/base/index.ts';
import {
  type ConsumerRecord,
  consumerRecord,
  delimited,
  type GroupRecord,
  groupRecord,
  highestId,
  lowestId,
  type PendingEntry,
  type PendingRecord,
  pendingRecord,
  streamRowPrefixes as prefixes,
  type SimpleAnswer,
  type StreamId,
  streamRecordOf,
} from '../../command/index.ts';
import { newConsumerCause } from '../commands/causes.ts';
import { streamGroupRowsMax, streamNameBytesMax } from '../limits.ts';
import { validateElement } from '../validation.ts';
import { idRange, type Stream } from './stream.ts';

/** A consumer group of a stream, during one command. It keeps its counters equal to its rows (STREAM-3). */
export class Group {
  readonly name: Key;
  readonly #stream: Stream;
  readonly #scope: Key;
  #record: GroupRecord;
  #isChanged = false;
  /** The consumers that `close` will write. */
  readonly #changedConsumers = new Map<Key, ConsumerRecord>();

  private constructor(stream: Stream, name: Key, record: GroupRecord) {
    this.name = name;
    this.#stream = stream;
    this.#scope = delimited(name);
    this.#record = record;
  }

  static of(stream: Stream, name: Key): Group | undefined {
    const stored = name.length > streamNameBytesMax ? undefined : stream.rows.get(prefixes.group + name);
    return stored && new Group(stream, name, streamRecordOf(groupRecord, stored));
  }

  /** All groups in the order of their names. Change nothing during the iteration. */
  static *all(stream: Stream): IterableIterator<Group> {
    for (const [row, stored] of stream.rows.rows(prefixRange(prefixes.group)))
      yield new Group(stream, row.slice(prefixes.group.length), streamRecordOf(groupRecord, stored));
  }

  static create(stream: Stream, name: Key, lastId: StreamId, entriesRead: number | undefined): void {
    stream.rows.set(
      prefixes.group + name,
      encode(groupRecord, { lastId, entriesRead, pendingCount: 0, consumerCount: 0 }),
    );
    stream.update({ groupCount: stream.header.groupCount + 1 });
  }

  get record(): GroupRecord {
    return this.#record;
  }

  update(change: Partial<GroupRecord>): void {
    this.#record = { ...this.#record, ...change };
    this.#isChanged = true;
  }

  consumer(name: Key): ConsumerRecord | undefined {
    const changed = this.#changedConsumers.get(name);
    if (changed !== undefined || name.length > streamNameBytesMax) return changed;
    const stored = this.#stream.rows.get(prefixes.consumer + this.#scope + name);
    return stored && streamRecordOf(consumerRecord, stored);
  }

  /** The stored consumers in the order of their names. Change nothing during the iteration. */
  *consumers(): IterableIterator<readonly [Key, ConsumerRecord]> {
    const prefix = prefixes.consumer + this.#scope;
    for (const [row, stored] of this.#stream.rows.rows(prefixRange(prefix)))
      yield [row.slice(prefix.length), streamRecordOf(consumerRecord, stored)];
  }

  /** Records an attempt of a consumer, and creates it if it is new. `isActive`: it got a pending entry. */
  touch(name: Key, nowMs: number, isActive: boolean): void {
    const old = this.consumer(name);
    if (old === undefined) {
      this.update({ consumerCount: this.#record.consumerCount + 1 });
      this.#stream.cause = newConsumerCause;
    }
    const activeMs = isActive ? nowMs : old?.activeMs;
    this.#changedConsumers.set(name, { seenMs: nowMs, activeMs, pendingCount: old?.pendingCount ?? 0 });
  }

  pendingOf(id: StreamId): PendingRecord | undefined {
    const stored = this.#stream.rows.get(prefixes.pending + this.#scope + id);
    return stored && streamRecordOf(pendingRecord, stored);
  }

  /** The pending entries between two ids, both included. Change nothing during the iteration. */
  *pending(first = lowestId, last = highestId, isDown = false): IterableIterator<PendingEntry> {
    const prefix = prefixes.pending + this.#scope;
    if (this.#record.pendingCount === 0 || first > last) return;
    for (const [row, stored] of this.#stream.rows.rows(idRange(prefix, first, last), isDown))
      yield { id: row.slice(prefix.length), ...streamRecordOf(pendingRecord, stored) };
  }

  /** Like `pending`, for one consumer. */
  *ownedBy(consumer: Key, first = lowestId, last = highestId): IterableIterator<PendingEntry> {
    if (!this.consumer(consumer)?.pendingCount || first > last) return;
    const prefix = this.#ownedPrefix(consumer);
    for (const [row] of this.#stream.rows.rows(idRange(prefix, first, last))) {
      const id = row.slice(prefix.length);
      const record = this.pendingOf(id);
      if (record !== undefined) yield { id, ...record };
    }
  }

  /** Makes an entry pending for a consumer that exists. A previous owner loses it. */
  assign(id: StreamId, record: PendingRecord): void {
    const old = this.pendingOf(id);
    this.#stream.rows.set(prefixes.pending + this.#scope + id, encode(pendingRecord, record));
    if (old?.consumer === record.consumer) return;

    if (old === undefined) this.update({ pendingCount: this.#record.pendingCount + 1 });
    else this.#disown(old.consumer, id);
    this.#stream.rows.set(this.#ownedPrefix(record.consumer) + id, emptyBytes);
    this.#count(record.consumer, 1);
  }

  /** Removes a pending entry. Returns false if there is none. */
  release(id: StreamId): boolean {
    const old = this.pendingOf(id);
    if (old === undefined) return false;
    this.#stream.rows.delete(prefixes.pending + this.#scope + id);
    this.#disown(old.consumer, id);
    this.update({ pendingCount: this.#record.pendingCount - 1 });
    return true;
  }

  /** Returns the number of pending entries that are removed with the consumer. */
  removeConsumer(name: Key): number {
    if (this.consumer(name) === undefined) return 0;

    const ids = Array.from(this.ownedBy(name), ({ id }) => id);
    for (const id of ids) this.release(id);
    this.#changedConsumers.delete(name);
    this.#stream.rows.delete(prefixes.consumer + this.#scope + name);
    this.update({ consumerCount: this.#record.consumerCount - 1 });
    return ids.length;
  }

  remove(): void {
    for (const prefix of [prefixes.consumer, prefixes.pending, prefixes.owned])
      this.#stream.removeRowsWith(prefix + this.#scope);
    this.#stream.rows.delete(prefixes.group + this.name);
    this.#stream.update({ groupCount: this.#stream.header.groupCount - 1 });
  }

  /** Every change must end with this call, before the stream is closed. */
  close(): void {
    const { rows } = this.#stream;
    if (this.#isChanged) rows.set(prefixes.group + this.name, encode(groupRecord, this.#record));
    for (const [name, record] of this.#changedConsumers)
      rows.set(prefixes.consumer + this.#scope + name, encode(consumerRecord, record));
  }

  #ownedPrefix(consumer: Key): Key {
    return prefixes.owned + this.#scope + delimited(consumer);
  }

  #disown(consumer: Key, id: StreamId): void {
    this.#stream.rows.delete(this.#ownedPrefix(consumer) + id);
    this.#count(consumer, -1);
  }

  #count(name: Key, by: 1 | -1): void {
    // The consumer is missing only if the storage is damaged, and then the state is discarded.
    const old = this.consumer(name);
    if (old !== undefined) this.#changedConsumers.set(name, { ...old, pendingCount: old.pendingCount + by });
  }
}

/** An error if the rows of this group and consumer cannot be stored. */
export function validateNames(key: Key, group: Key, consumer: Key): SimpleAnswer | undefined {
  if (Math.max(group.length, consumer.length) <= streamNameBytesMax)
    return validateElement(key, '', 0, prefixes.owned + delimited(group) + delimited(consumer) + lowestId);
  const text = `the name of a group or consumer is longer than ${streamNameBytesMax} bytes`;
  return { kind: 'error', problem: 'tooLarge', text };
}

/** An error if the stream has no room for more groups, consumers or pending entries. */
export function validateRoom(stream: Stream): SimpleAnswer | undefined {
  if (stream.groupRows < streamGroupRowsMax) return undefined;
  const text = 'the stream has too many pending entries and consumers: acknowledge or delete some';
  return { kind: 'error', problem: 'tooLarge', text };
}
