import {
  byteSlice,
  f64,
  type Infer,
  list,
  record,
  type Schema,
  sharedBytes,
  text,
  trailing,
  varint,
} from '../../foundation/base/index.ts';

/**
 * Identifies an operation permanently: the session of the peer that accepted it, and its number in that session. A
 * retry keeps the id, so the operation is executed at most once, and its outcome can be queried by the id. Its text
 * form is `session-sequence`.
 */
export interface OperationId {
  readonly session: string;
  readonly sequence: number;
}

/** Stands for an operation whose id the caller does not know. No session has this name: its outcome is `forgotten`. */
export const unnamedOperation: OperationId = { session: '', sequence: 0 };

/** `after` is an earlier operation of the session that must have been executed before. 0 if there is none. */
function operationOf<B>(inner: Schema<B>) {
  return record({ sequence: varint, after: varint, command: inner });
}

function groupOf<B>(inner: Schema<B>) {
  return record({
    session: text,
    /** The client has received all results below this sequence, so replicas may drop them. */
    acknowledgedBelow: varint,
    operations: list(operationOf(inner)),
    /** That of all its calls: see `Call`. Needs `levelFor.storeEpochs`. */
    storeEpoch: trailing(f64),
  });
}

/**
 * Operations of one session. The peer that accepts them encodes them once, and these bytes go unchanged into every log.
 */
export const operationGroup = groupOf(sharedBytes);
type OperationGroup = Infer<typeof operationGroup>;
export type Operation = OperationGroup['operations'][number];

/** The same bytes as replicas decode them: the commands are read in place, without a copy. */
export const appliedGroup = groupOf(byteSlice);
export type AppliedOperation = Infer<typeof appliedGroup>['operations'][number];

function batchOf<B>(inner: Schema<B>) {
  return record({
    /** Log time: max(previous log time, leader's clock), in milliseconds since 1970. Keys expire by log time only. */
    timeMs: f64,
    groups: list(inner),
    /** An encoded `NetChange`, from feature level 14 on. */
    change: trailing(inner),
  });
}

/**
 * The content of a log entry: the groups that a leader collected in one turn, and the log time at which they are
 * executed.
 */
export const batch = batchOf(sharedBytes);
export const appliedBatch = batchOf(byteSlice);
export type Batch = Infer<typeof batch>;
