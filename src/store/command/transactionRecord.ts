import {
  type Bytes,
  bool,
  bytes,
  encode,
  f64,
  type Infer,
  intersection,
  type Key,
  key,
  list,
  oneOf,
  optional,
  parse,
  type Range,
  record,
  text,
  varint,
} from '../../foundation/base/index.ts';
import { keyRange, transactionName, within } from './transactionName.ts';
import { type ValueKind, valueKind } from './valueKind.ts';

/** A write intent: what a committed transaction does to one key. The value is undefined if the key is deleted. */
export interface IntendedWrite {
  readonly key: Key;
  /** For a collection, its head. */
  readonly value: Bytes | undefined;
  readonly expiresAtMs: number;
  readonly kind: ValueKind;
  /** How much higher its version is than that of the transaction, if several are committed as one. Default: 0. */
  readonly step?: number;
}

/** A write intent for an element of a collection. The value is undefined if the element is removed. */
const intendedElement = record({ owner: key, name: key, value: optional(bytes) });
export type IntendedElement = Infer<typeof intendedElement>;

/** One change of a key, as change feeds report it. A deletion has no kind of value. */
const intendedChange = record({ key, of: optional(valueKind), value: bytes, cause: text, isNew: bool });
export type IntendedChange = Infer<typeof intendedChange>;

export interface Intended {
  readonly writes: readonly IntendedWrite[];
  readonly elements: readonly IntendedElement[];
  /** For a run: every change in order. Feeds get these in place of the writes of their keys. */
  readonly changes?: readonly IntendedChange[] | undefined;
}

const recordFields = {
  name: transactionName,
  /**
   * `prepared`: the vote is yes, and the keys that it reads and writes are locked. `committed`: it has been executed
   * here, and other participants may still need to learn the outcome. `barred`: it was cancelled here, because its vote
   * was queried when nothing was known of it (before it was prepared, or after it was executed and forgotten). It
   * cannot be prepared any more.
   */
  state: oneOf(['prepared', 'committed', 'barred']),
  /** The version of the vote, later that of the transaction. */
  version: f64,
  /** Log time of the vote. */
  sinceMs: f64,
  /** Keys and ranges that others may read but not write. */
  sharedKeys: list(key),
  sharedRanges: list(keyRange),
  /** Keys that others may neither read nor write. */
  ownKeys: list(key),
  writes: list(record({ key, value: optional(bytes), expiresAtMs: f64 })),
};

/** The format before collections existed. It is still used for records without collections. */
const plainRecord = record(recordFields);
const wholeRecord = record({ ...recordFields, kinds: list(valueKind), elements: list(intendedElement) });

/** Since feature level 1: for transactions that are committed as one and write a key several times. */
const steppedFields = {
  ...recordFields,
  kinds: list(valueKind),
  elements: list(intendedElement),
  steps: list(varint),
};
const steppedRecord = record(steppedFields);
/** Since feature level 6: for runs. */
const runRecord = record({ ...steppedFields, changes: list(intendedChange) });

/** A cell's record of a transaction over several cells. Stored as a row of its state. */
export type TransactionRecord = Omit<Infer<typeof plainRecord>, 'writes'> & Intended;

/** The record of a cancelled transaction, which has no locks and no write intents. */
export function barOf(name: TransactionRecord['name'], sinceMs: number): TransactionRecord {
  const nothing = { version: 0, sharedKeys: [], sharedRanges: [], ownKeys: [], writes: [], elements: [] };
  return { name, state: 'barred', sinceMs, ...nothing };
}

export function bytesOfRecord(whole: TransactionRecord): Bytes {
  const kinds = whole.writes.map(({ kind }) => kind);
  const steps = whole.writes.map(({ step = 0 }) => step);
  const { changes = [] } = whole;
  if (changes.length > 0) return encode(runRecord, { ...whole, kinds, steps, changes });
  if (steps.some((step) => step > 0)) return encode(steppedRecord, { ...whole, kinds, steps });
  const isPlain = whole.elements.length === 0 && whole.writes.every(({ kind }) => kind === 'plain');
  return isPlain ? encode(plainRecord, whole) : encode(wholeRecord, { ...whole, kinds });
}

/** The record that a row contains, or undefined if the row is invalid. */
export function recordOf(row: Bytes): TransactionRecord | undefined {
  const plain = parse(plainRecord, row);
  if (plain.ok) {
    const writes = plain.value.writes.map((write) => ({ ...write, kind: 'plain' as const }));
    return { ...plain.value, writes, elements: [] };
  }

  const whole = parse(wholeRecord, row);
  const stepped = whole.ok ? undefined : [parse(steppedRecord, row), parse(runRecord, row)].find(({ ok }) => ok);
  const found = whole.ok ? whole.value : stepped?.ok ? stepped.value : undefined;
  if (found === undefined || found.kinds.length !== found.writes.length) return undefined;

  const { kinds, ...rest } = found;
  const steps = stepped?.ok ? stepped.value.steps : undefined;
  const writes = rest.writes.map((write, i) => {
    const kind = kinds[i]!;
    return steps === undefined ? { ...write, kind } : { ...write, kind, step: steps[i] ?? 0 };
  });

  return { ...rest, writes };
}

/** The part of a record that concerns a range, or undefined if there is none. */
export function partOfRecord(whole: TransactionRecord, range: Range): TransactionRecord | undefined {
  if (within(whole.name.participants, range).length === 0) return undefined;
  const holds = (one: Key): boolean => intersection(range, { from: one, to: `${one}\0` }) !== undefined;
  return {
    ...whole,
    sharedKeys: whole.sharedKeys.filter(holds),
    sharedRanges: within(whole.sharedRanges, range),
    ownKeys: whole.ownKeys.filter(holds),
    writes: whole.writes.filter((write) => holds(write.key)),
    elements: whole.elements.filter(({ owner }) => holds(owner)),
    changes: whole.changes?.filter((change) => holds(change.key)),
  };
}
