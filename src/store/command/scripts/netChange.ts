import {
  bool,
  byteSlice,
  bytes,
  type Infer,
  key,
  list,
  optional,
  record,
  text,
  varint,
} from '../../../foundation/base/index.ts';

/**
 * What the scripts of one entry did at the leader (docs/internals/scripts.md). It takes effect as a whole or not at all,
 * before the other operations of the entry. The fields `key` name a key by its index in `keys`, and `step` is the
 * distance of a version from `firstVersion`.
 */
export const netChange = record({
  firstVersion: varint,
  /** The `firstVersion` of the change before it, if the scripts have seen its writes before it was applied. */
  follows: optional(varint),
  /** All keys that the scripts touched, with the versions that they had before: 0 for a missing one. */
  keys: list(record({ key, version: varint })),
  scripts: list(
    record({
      /** The index of its operation among all of the entry. */
      place: varint,
      step: varint,
      /** The content of its answer `ran`. */
      result: bytes,
      /** The lowest and the highest of its keys, if it has any. */
      span: list(varint),
    }),
  ),
  /** The names of changes in keyspace notifications, and whether the key was created. */
  causes: list(record({ cause: text, isNew: bool })),
  /** Each write of a key, for change feeds. `item` is its row, and empty after a deletion. The last one is stored. */
  writes: list(record({ key: varint, step: varint, cause: varint, item: byteSlice })),
  /** The collections that lose all their rows before they get those of `rows`. */
  emptied: list(varint),
  /** The rows that differ in the end, of the collections that exist then. `isNew`: it did not exist before. */
  rows: list(record({ key: varint, name: key, value: optional(byteSlice), isNew: bool })),
});
export type NetChange = Infer<typeof netChange>;
