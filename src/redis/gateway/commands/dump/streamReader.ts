import { type Bytes, type Key, keyOfBytes } from '../../../../foundation/base/index.ts';
import {
  idOf,
  idPartMax,
  lowestId,
  msOfId,
  type PendingRecord,
  type StreamId,
  sequenceOfId,
} from '../../../../store/command/index.ts';
import { streamNameBytesMax } from '../../../../store/state/index.ts';
import { restoredNumberMax } from '../../limits.ts';
import { bytesOfPacked, type Packed, readListpack } from './packedLists.ts';
import { check, type RdbReader, Refusal } from './rdbReader.ts';
import type { Entry, Group, StreamValue } from './streamValue.ts';

/** The flags of an entry in a node. */
const deleted = 1;
export const sameFields = 2;

/**
 * Revision 2 (Redis 7.0) adds counters, and 3 the active time of consumers. 4 adds the ids of idempotent producers at
 * the end, which are not read. 5 adds pending entries without a consumer.
 */
export function readStream(reader: RdbReader, revision: number): StreamValue {
  const entries = reader.repeat(() => readNode(reader)).flat();
  check(reader.length() === entries.length && entries.every(({ id }, i) => id > (entries[i - 1]?.id ?? lowestId)));

  const lastId = readId(reader);
  const [, maxDeletedId, entriesAdded] =
    revision >= 2 ? [readId(reader), readId(reader), readCounter(reader)] : [lowestId, lowestId, entries.length];
  check(lastId >= (entries.at(-1)?.id ?? lowestId) && lastId >= maxDeletedId && entriesAdded >= entries.length);

  const groups = distinct(reader.repeat(() => [readName(reader), readGroup(reader, revision)]));
  return { entries, lastId, maxDeletedId, entriesAdded, groups };
}

/** A node has an id and field names, to which its entries refer. */
function readNode(reader: RdbReader): Entry[] {
  const base = keyOfBytes(reader.string());
  check(base.length === lowestId.length);

  const ms = msOfId(base);
  const sequence = sequenceOfId(base);
  const items = new Items(readListpack(reader));
  const liveCount = items.count();

  // The number of deleted entries.
  items.count();
  const names = items.strings(items.count());
  const nameBytes = names.reduce((sum, name) => sum + name.length, 0);
  check(items.count() === 0);

  const entries: Entry[] = [];
  while (!items.isAtEnd) {
    const flags = items.count();
    const id = idOf(BigInt.asUintN(64, ms + items.integer()), BigInt.asUintN(64, sequence + items.integer()));
    if (flags & sameFields) reader.budget.spend(0, nameBytes);

    const fields =
      flags & sameFields ? names.flatMap((name) => [name, ...items.strings(1)]) : items.strings(2 * items.count());
    items.count();
    check(fields.length > 0);
    if (!(flags & deleted)) entries.push({ id, fields });
  }

  check(entries.length === liveCount);
  return entries;
}

function readGroup(reader: RdbReader, revision: number): Group {
  const lastId = readId(reader);
  const read = revision >= 2 ? reader.wide() : idPartMax;
  check(read === idPartMax || read <= restoredNumberMax);

  const unowned = distinct(
    reader.repeat(() => [readRawId(reader), { deliveredMs: readTime(reader) ?? 0, deliveries: readCounter(reader) }]),
  );
  const pending = new Map<StreamId, PendingRecord>();

  const assign = (consumer: Key): void => {
    const id = readRawId(reader);
    const delivery = unowned.get(id);
    check(delivery !== undefined && unowned.delete(id));
    pending.set(id, { consumer, ...delivery });
  };

  const consumers = distinct(
    reader.repeat(() => {
      const name = readName(reader);
      const seenMs = readTime(reader) ?? 0;
      const activeMs = revision >= 3 ? readTime(reader) : seenMs;
      reader.repeat(() => assign(name));
      return [name, { seenMs, activeMs }];
    }),
  );

  // Here each pending entry has a consumer. Redis shows these with an empty name too.
  if (revision >= 5 && reader.repeat(() => assign('')).length > 0 && !consumers.has(''))
    consumers.set('', { seenMs: 0, activeMs: undefined });
  check(unowned.size === 0);
  return { lastId, entriesRead: read === idPartMax ? undefined : Number(read), consumers, pending };
}

function distinct<T>(pairs: readonly (readonly [Key, T])[]): Map<Key, T> {
  const map = new Map(pairs);
  check(map.size === pairs.length);
  return map;
}

function readName(reader: RdbReader): Key {
  const name = reader.string();
  if (name.length <= streamNameBytesMax) return keyOfBytes(name);
  throw new Refusal(`ERR the name of a group or consumer is longer than ${streamNameBytesMax} bytes`);
}

function readId(reader: RdbReader): StreamId {
  return idOf(reader.wide(), reader.wide());
}

function readRawId(reader: RdbReader): StreamId {
  reader.budget.spend(1, 0);
  return keyOfBytes(reader.take(lowestId.length));
}

function readCounter(reader: RdbReader): number {
  const counter = reader.length();
  check(counter <= restoredNumberMax);
  return counter;
}

/** Undefined for "never". */
function readTime(reader: RdbReader): number | undefined {
  const ms = Number(reader.signed(8));
  return ms < 0 ? undefined : Math.min(ms, restoredNumberMax);
}

/** The items of a node, from first to last. */
class Items {
  readonly #items: readonly Packed[];
  #at = 0;

  constructor(items: readonly Packed[]) {
    this.#items = items;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#items.length;
  }

  integer(): bigint {
    const item = this.#items[this.#at++];
    check(item !== undefined && typeof item !== 'object');
    return BigInt(item);
  }

  count(): number {
    const count = Number(this.integer());
    check(count >= 0);
    return count;
  }

  strings(count: number): Bytes[] {
    check(count <= this.#items.length - this.#at);
    return this.#items.slice(this.#at, (this.#at += count)).map(bytesOfPacked);
  }
}
