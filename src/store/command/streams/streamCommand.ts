import {
  bool,
  bytes,
  f64,
  type Infer,
  key,
  levelFor,
  list,
  oneOf,
  optional,
  record,
  union,
  variant,
  varint,
} from '../../../foundation/base/index.ts';
import { mutation, query } from '../commandRow.ts';
import { streamId } from './streamId.ts';

const level = levelFor.scripts;

/**
 * Which of the oldest entries to remove: those beyond `lengthMax`, or those below `idMin`. With `blockLimit` only whole
 * blocks are removed, with at most that many entries together.
 */
const trim = record({ lengthMax: optional(varint), idMin: optional(streamId), blockLimit: optional(varint) });
export type StreamTrim = Infer<typeof trim>;

/** `given`: this id. `sequence`: the time of this id, and the next free sequence number. `time`: log time. */
const newId = { id: streamId, idFrom: oneOf(['given', 'sequence', 'time']) };
/** The position of a group. Without `lastId` it is the end of the stream. */
const position = { group: key, lastId: optional(streamId), entriesRead: optional(varint) };
const claim = { group: key, consumer: key, idleMsMin: f64, withFields: bool };

/** Reads of one stream. Ranges of ids include both ends. */
const streamQuery = union({
  /** Answers `integer`: the number of entries. */
  length: variant(1, {}),
  /** Answers `entries`, or `missing` if there is no stream. */
  range: variant(2, { first: streamId, last: streamId, countMax: varint, isDown: bool }),
  /** Answers `streamInfo` with the first and the last entry, without groups. */
  summary: variant(3, {}),
  /** Answers `streamInfo` with all groups and consumers, and up to `countMax` items in each list of entries. */
  full: variant(4, { countMax: varint }),
  /** Answers `streamInfo` with all groups, without their consumers. */
  groups: variant(5, {}),
  /** Answers `streamInfo` with one group, its consumers, and its first and last pending entry. */
  group: variant(6, { group: key }),
  /** Answers `pendingEntries`: those of a group or of one of its consumers. */
  pending: variant(7, {
    group: key,
    consumer: optional(key),
    first: streamId,
    last: streamId,
    countMax: varint,
    idleMsMin: f64,
  }),
});
export type StreamQuery = Infer<typeof streamQuery>;

/** Changes of one stream. */
const streamEdit = union({
  /** Answers `entryId`, or `missing` if there is no stream and `creates` is false. `fields`: see `entryFields`. */
  add: variant(1, { ...newId, fields: bytes, creates: bool, trim: optional(trim) }),
  /** Answers `integer`: the number of removed entries. */
  trim: variant(2, { trim }),
  /** Answers `integer`: how many of the entries existed. */
  remove: variant(3, { ids: list(streamId) }),
  /** Answers `ok`. */
  setLastId: variant(4, { lastId: streamId, entriesAdded: optional(varint), maxDeletedId: optional(streamId) }),
  /** Answers `ok`. With `creates` a missing stream is created. */
  createGroup: variant(10, { ...position, creates: bool }),
  /** Answers `ok`. */
  moveGroup: variant(11, position),
  /** Answers `integer`: 1, or 0 if there is no such group. */
  removeGroup: variant(12, { group: key }),
  /** Answers `integer`: 1, or 0 if the consumer exists. */
  createConsumer: variant(13, { group: key, consumer: key }),
  /** Answers `integer`: the number of its pending entries. */
  removeConsumer: variant(14, { group: key, consumer: key }),
  /** Answers `integer`: how many of the entries were pending. */
  acknowledge: variant(15, { group: key, ids: list(streamId) }),
  /** Gives pending entries to a consumer. The delivery time is `deliveredMs`, or `idleMs` ago. Answers `entries`. */
  claim: variant(16, {
    ...claim,
    ids: list(streamId),
    idleMs: f64,
    deliveredMs: optional(f64),
    deliveries: optional(varint),
    isForced: bool,
    lastId: streamId,
  }),
  /** Like `claim`, for the next pending entries from an id on. Answers `claimed`. */
  claimNext: variant(17, { ...claim, first: streamId, countMax: varint }),
});
export type StreamEdit = Infer<typeof streamEdit>;

const removals: ReadonlySet<StreamEdit['kind']> = new Set([
  'trim',
  'remove',
  'removeGroup',
  'removeConsumer',
  'acknowledge',
]);

/** A stream to read. `id`: the entries after `after`. `new`: those that are new to the reader. `last`: the last one. */
const source = record({ key, from: oneOf(['id', 'new', 'last']), after: streamId });
export type StreamSource = Infer<typeof source>;

/** The rows of the command table for streams. */
export const streamRows = {
  /** Answers as described for the read. `error` if the key holds another type. */
  streamRead: query(110, { key, at: streamQuery }, { key: 'read', at: 'data' }, { level }),
  /** Answers as described for the edit. `error` if the key holds another type. */
  streamEdit: mutation(
    111,
    { key, does: streamEdit },
    { key: 'write', does: 'data' },
    { level, needsNoSpace: ({ does }) => removals.has(does.kind) },
  ),
  /** Answers `streams`. */
  readStreams: query(112, { sources: list(source), countMax: varint }, { sources: 'read' }, { level, split: 'byKey' }),
  /**
   * Delivers new entries to a consumer, or its pending ones after an id again. Answers `streams`. `isRetry` marks a
   * further attempt of a blocked client: it changes nothing unless it delivers entries (STREAM-4).
   */
  readGroup: mutation(
    113,
    { sources: list(source), countMax: varint, group: key, consumer: key, needsAck: bool, isRetry: bool },
    { sources: 'write', group: 'data', consumer: 'data' },
    { level, split: 'byKey' },
  ),
};
