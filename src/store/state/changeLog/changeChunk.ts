/* The format of the change log (docs/internals/change-log.md). Tags and fields never change. */
import {
  type Bytes,
  bool,
  byteSlice,
  bytes,
  f64,
  type Infer,
  key,
  optional,
  Reader,
  record,
  union,
  variant,
  varint,
} from '../../../foundation/base/index.ts';

/** A place in the log of some keys: the index of an entry as change feeds count it, and the version after that entry. */
const placeFields = { index: varint, version: f64 };
export const logPlace = record(placeFields);
export type LogPlace = Infer<typeof logPlace>;

/** One write to the rows of a cell. All writes of a transaction have one version, in every cell. */
export const rowChange = union({
  entryEnd: variant(1, placeFields),
  /** `item` is the row of the key: a value, or the head of a collection. */
  put: variant(2, { version: f64, key, item: byteSlice }),
  remove: variant(3, { version: f64, key }),
  /** `isNew`: the row has certainly not existed. */
  putElement: variant(4, { version: f64, key, name: key, value: byteSlice, isNew: bool }),
  removeElement: variant(5, { version: f64, key, name: key }),
  removeElements: variant(6, { version: f64, key }),
  swapElements: variant(7, { version: f64, key, other: key }),
  /** Removes all keys of the range. */
  clear: variant(8, { version: f64, from: key, to: optional(key) }),
});
export type RowChange = Infer<typeof rowChange>;

/** All changes of the keys in [from, to) between two places. Its body may also have changes of other keys. */
export const changeChunk = union({
  chunk: variant(1, {
    from: key,
    to: optional(key),
    after: logPlace,
    last: logPlace,
    /** No later change has a version up to this one, apart from the removal of expired collections (LOG-2). */
    closedVersion: f64,
    hasChanges: bool,
    hasSwaps: bool,
    body: bytes,
  }),
});
export type ChangeChunk = Infer<typeof changeChunk>;

/** Throws a `MalformedError` for an invalid body. */
export function* changesIn(body: Bytes): Generator<RowChange> {
  const reader = new Reader(body);
  while (reader.remaining > 0) yield rowChange.read(reader);
}

/** Returns the rest of a chunk after an entry; undefined if it does not have that one. */
export function chunkAfter(chunk: ChangeChunk, index: number): ChangeChunk | undefined {
  if (index === chunk.after.index) return chunk;

  for (const reader = new Reader(chunk.body); reader.remaining > 0;) {
    const change = rowChange.read(reader);
    if (change.kind === 'entryEnd' && change.index === index)
      return { ...chunk, after: { index, version: change.version }, body: chunk.body.subarray(reader.at) };
  }

  return undefined;
}
