import {
  type Bytes,
  encode,
  type Infer,
  must,
  oneOf,
  parse,
  record,
  trailing,
  varint,
} from '../../foundation/base/index.ts';

/** The types of values. Their position is their code on disk, so add new ones at the end only. */
export const valueKinds = ['plain', 'set', 'hash', 'list', 'sortedSet', 'stream'] as const;
export const valueKind = oneOf(valueKinds);
export type ValueKind = Infer<typeof valueKind>;
export type CollectionKind = Exclude<ValueKind, 'plain'>;
export const collectionKind = oneOf(['set', 'hash', 'list', 'sortedSet', 'stream']);
/** The collections that share their commands. Streams have their own. */
export const basicCollectionKind = oneOf(['set', 'hash', 'list', 'sortedSet']);
export type BasicCollectionKind = Infer<typeof basicCollectionKind>;

/** The number of fields of a hash that expire, with the first and the last of their times. Both are 0 for none. */
const expiringFields = record({ count: varint, firstMs: varint, lastMs: varint });
export type ExpiringFields = Infer<typeof expiringFields>;

/**
 * The row of a collection's key: the number of elements, and the bytes of all rows. `first` depends on the type: where a
 * list begins, how many members of a sorted set are in its rank index, and 1 for a set or hash without legacy rows.
 * A hash has `expiring` from the first expiry of a field on.
 */
const collectionHead = record({ count: varint, bytes: varint, first: varint, expiring: trailing(expiringFields) });
export type CollectionHead = Infer<typeof collectionHead>;

export function headOf(value: Bytes): CollectionHead {
  const parsed = parse(collectionHead, value);
  return must(parsed.ok ? parsed.value : undefined, 'the head of a collection cannot be read');
}

export function bytesOfHead(head: CollectionHead): Bytes {
  return encode(collectionHead, head);
}
