import { bytes, f64, type Infer, key, list, oneOf, optional, record, variant } from '../../../foundation/base/index.ts';
import { streamId } from './streamId.ts';
import { consumerFields, groupFields, headerFields, pendingFields } from './streamRecords.ts';

/** `fields` is undefined for a pending entry that was deleted, and if only ids were requested. */
const entry = record({ id: streamId, fields: optional(bytes) });
export type StreamEntry = Infer<typeof entry>;

const pendingEntry = record({ id: streamId, ...pendingFields });
export type PendingEntry = Infer<typeof pendingEntry>;

const consumerInfo = record({ name: key, ...consumerFields, pending: list(pendingEntry) });
export type ConsumerInfo = Infer<typeof consumerInfo>;

const groupInfo = record({
  name: key,
  ...groupFields,
  lag: optional(f64),
  pending: list(pendingEntry),
  consumers: list(consumerInfo),
});
export type GroupInfo = Infer<typeof groupInfo>;

/** The result for one stream. `after` is the id from which a blocked client continues if the outcome is `nothing`. */
const streamResult = record({
  outcome: oneOf(['nothing', 'read', 'wrongType', 'noGroup']),
  after: streamId,
  entries: list(entry),
});
export type StreamResult = Infer<typeof streamResult>;

/** The answers of stream commands. They contain no keys, so key prefixes do not concern them. */
export const streamAnswers = {
  entryId: variant(50, { id: streamId }),
  entries: variant(51, { entries: list(entry) }),
  /** One result for each source, in order. */
  streams: variant(52, { results: list(streamResult) }),
  /** `deleted`: pending entries that were not in the stream any more. `next` is 0-0 at the end. */
  claimed: variant(53, { next: streamId, entries: list(entry), deleted: list(streamId) }),
  pendingEntries: variant(54, { pending: list(pendingEntry), nowMs: f64 }),
  streamInfo: variant(55, {
    ...headerFields,
    firstId: streamId,
    entries: list(entry),
    groups: list(groupInfo),
    nowMs: f64,
  }),
};
