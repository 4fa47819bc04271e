import {
  type Bytes,
  bytes,
  f64,
  type Infer,
  type Key,
  key,
  list,
  must,
  optional,
  parse,
  record,
  type Schema,
  varint,
} from '../../../foundation/base/index.ts';
import { streamId } from './streamId.ts';

/** The first byte of each kind of row of a stream. Their order is the one in which a backup can be restored. */
export const streamRowPrefixes = {
  entry: 'e',
  header: 'f',
  group: 'g',
  consumer: 'h',
  pending: 'p',
  owned: 'q',
} as const;

/** The value of an entry: each field followed by its value. */
export const entryFields = list(bytes);

export const headerFields = {
  length: varint,
  lastId: streamId,
  maxDeletedId: streamId,
  entriesAdded: varint,
  groupCount: varint,
};
export const streamHeader = record(headerFields);
export type StreamHeader = Infer<typeof streamHeader>;

/** `entriesRead` is undefined while it is not known. */
export const groupFields = {
  lastId: streamId,
  entriesRead: optional(varint),
  pendingCount: varint,
  consumerCount: varint,
};
export const groupRecord = record(groupFields);
export type GroupRecord = Infer<typeof groupRecord>;

/** The log times of its last attempt to read or claim, and of the last one that gave it a pending entry. */
export const consumerFields = { seenMs: f64, activeMs: optional(f64), pendingCount: varint };
export const consumerRecord = record(consumerFields);
export type ConsumerRecord = Infer<typeof consumerRecord>;

export const pendingFields = { consumer: key, deliveredMs: f64, deliveries: varint };
export const pendingRecord = record(pendingFields);
export type PendingRecord = Infer<typeof pendingRecord>;

/** Decodes the value of a row of a stream. */
export function streamRecordOf<T>(schema: Schema<T>, value: Bytes): T {
  const parsed = parse(schema, value);
  return must(parsed.ok ? parsed.value : undefined, 'a row of a stream cannot be read');
}

/** A name inside a row key: two bytes of length come first, so that no name is the prefix of another. */
export function delimited(name: Key): Key {
  return String.fromCharCode((name.length >>> 8) & 0xff, name.length & 0xff) + name;
}

/** The `delimited` name at the beginning of a text, and the rest. */
export function splitDelimited(text: Key): readonly [name: Key, rest: Key] {
  const end = 2 + text.charCodeAt(0) * 0x100 + text.charCodeAt(1);
  return [text.slice(2, end), text.slice(end)];
}
