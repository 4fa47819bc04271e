import {
  assert,
  type Bytes,
  bytesOfText,
  contains,
  intersection,
  type Key,
  keyAfter,
  levelFor,
  must,
  type Range,
  reservedFrom,
} from '../../foundation/base/index.ts';
import {
  bytesOfHead,
  type CollectionHead,
  type CollectionKind,
  type Intended,
  type IntendedWrite,
  type SimpleCommand,
  type ValueKind,
} from '../command/index.ts';
import type { SplitOff } from './cellState.ts';
import { ChangeWriter } from './changeLog/changeWriter.ts';
import type { ChangeKind } from './changeRing.ts';
import { hasLegacyRows } from './collections/collection.ts';
import { Elements } from './collections/elements.ts';
import { fulfilElement } from './collections/rehoming.ts';
import { isStagingKey } from './collections/stagingKey.ts';
import { Waiters } from './collections/waiters.ts';
import { AnswerRoom } from './commands/answerRoom.ts';
import { type Cause, causeOf, causeOfRows, replacedCause } from './commands/causes.ts';
import type { StateFigures } from './figures.ts';
import { History } from './history.ts';
import { type Item, itemCodec, makeItem, noExpiry } from './item.ts';
import { purgedPerBatchMin } from './limits.ts';
import { expiryPrefix, homePrefix, reservationPrefix } from './stateRanges.ts';
import type { CellRow } from './storage/cellRow.ts';
import { conversionRows } from './storage/checkpointMeta.ts';
import { DeferredLookups } from './storage/deferredLookups.ts';
import { Expiries } from './storage/expiries.ts';
import type { RowReader } from './storage/rowSlots.ts';
import { itemPrefix } from './storage/slotLayout.ts';
import { Table } from './storage/table.ts';
import { StoreFences } from './storeFences.ts';
import { Intents } from './transactions/intents.ts';
import { Reservations } from './transactions/reservations.ts';
import { reportChanges } from './transactions/runChanges.ts';
import type { ChangeRecorder, Speculation, Trial } from './trial.ts';
import { firstVersionAt } from './versions.ts';

const nobody: readonly string[] = [];

/**
 * The keys of a cell with their values and the index of their expiries, as commands see them: a key that has expired by
 * log time does not exist, whether it is already removed or not.
 */
export class StateData {
  /** Log time. */
  timeMs = 0;
  /** The version that the current operation gives to its writes. The highest one so far. */
  version = 0;
  /** The first version of the last net change that took effect; 0 before the first. */
  lastChange = 0;
  level = 0;
  keys = 0;
  bytes = 0;
  /** Set by a read that found a key which has expired by the reader's clock, but not by log time yet. */
  needsTime = false;
  isDamaged = false;
  readonly answerRoom = new AnswerRoom();
  /** Transactions over several cells, and their locks in this cell. */
  readonly intents = new Intents();
  readonly reservations = new Reservations();
  readonly waiters = new Waiters();
  readonly storeFences = new StoreFences();
  /**
   * Lock holders whose reservations the current operation may ignore. Undefined if this was already checked when it was
   * voted on.
   */
  holders: readonly string[] | undefined = nobody;
  /** The command that is being executed, which names its changes. Undefined while write intents are executed. */
  command: SimpleCommand | undefined;
  /** Names the next changes instead of `command`, where the name depends on what the command did. */
  cause: Cause | undefined;
  /** Sorted sets from this key on may have order rows. Undefined if there are none, and below their feature level. */
  unconvertedFrom: Key | undefined;
  #isUnreported = false;
  /** The recent changes. */
  history = new History();
  readonly changeWriter: ChangeWriter = new ChangeWriter(this);
  /** Set during the vote for a run, and while a leader runs scripts. */
  recorder: ChangeRecorder | undefined;
  /** No removed item had a higher version. */
  newestRemoved = 0;
  /** Keys whose changes are reported from the record of the run that is being executed. */
  #recordedKeys: ReadonlySet<Key> | undefined;
  /** The previous values of the keys that were written during a trial. Undefined if there is no trial. */
  #trial: Map<Key, Item | undefined> | undefined;
  /** Keys that were written in the current step of the trial. Undefined if it has no steps. */
  #step: Set<Key> | undefined;
  #readerMs = 0;
  #range: Range;
  readonly #items: Table<Item>;
  readonly #expiries: Expiries;
  readonly elements: Elements;
  /** After a split keys are counted again, step by step. Keys from here on are not counted yet. */
  #uncountedFrom: Key | undefined;
  readonly deferredLookups = new DeferredLookups((key) => this.#lookUp(key));

  constructor(storage: RowReader, cell: string, range: Range) {
    const onDamage = (): void => {
      this.isDamaged = true;
    };

    this.#range = range;
    this.#items = new Table({ storage, prefix: itemPrefix, range, codec: itemCodec, onDamage });
    this.elements = new Elements(storage, range, onDamage, this.changeWriter);
    this.#expiries = new Expiries(storage, expiryPrefix(cell), onDamage);
  }

  /** Whether the keys are those of the system's own records. */
  get isReserved(): boolean {
    return this.#range.from >= reservedFrom;
  }

  get isInTrial(): boolean {
    return this.#trial !== undefined;
  }

  get range(): Range {
    return this.#range;
  }

  /** Whether the key is in the range of the cell. */
  holds(key: Key): boolean {
    return contains(this.#range, key);
  }

  /** The work of all reads and writes so far, in reads of one short row. */
  get work(): number {
    return this.#items.work + this.elements.work;
  }

  get pendingBytes(): number {
    return this.#items.pendingBytes + this.#expiries.pendingBytes + this.elements.pendingBytes;
  }

  /** Starts an operation of the log. It uses log time only, and its version is higher than all before. */
  beginOperation(): void {
    const version = Math.max(this.version + 1, firstVersionAt(this.timeMs));
    assert(version > this.version, 'TX-5: a version does not grow');
    this.version = version;
    this.holders = nobody;
    this.waiters.current = undefined;
    this.#begin(this.timeMs);
  }

  /** Starts a read for a reader whose clock shows `nowMs`. */
  beginRead(nowMs: number): void {
    this.#begin(nowMs);
  }

  /** The time from which remaining lifetimes are computed. */
  get nowMs(): number {
    return Math.max(this.timeMs, this.#readerMs);
  }

  /** The item of a key, expired or not. */
  find(key: Key): Item | undefined {
    this.deferredLookups.resolve(key);
    return this.#items.get(key);
  }

  isLive(item: Item): boolean {
    return !this.hasPassed(item.endsAtMs);
  }

  /** Whether log time has reached an expiry. */
  hasPassed(expiresAtMs: number): boolean {
    if (expiresAtMs <= this.timeMs) return true;
    if (expiresAtMs <= this.#readerMs) this.needsTime = true;
    return false;
  }

  /** The item of a key, if it has not expired. */
  live(key: Key): Item | undefined {
    const item = this.find(key);
    return item !== undefined && this.isLive(item) ? item : undefined;
  }

  /** Items of a range that have not expired, in ascending or descending order. */
  *liveItems(range: Range, isDown: boolean, expectedRows?: number): IterableIterator<readonly [Key, Item]> {
    const within = intersection(range, this.#range);
    if (within === undefined) return;
    for (const entry of this.#items.entries(within, isDown, expectedRows))
      if (this.isLive(entry[1]) && !isStagingKey(entry[0], this.level)) yield entry;
  }

  /** Items of a range, expired or not. */
  items(range: Range): Iterable<readonly [Key, Item]> {
    return this.#items.entries(range);
  }

  /** Whether no transaction has locked or reserved the key. */
  isUnlocked(key: Key): boolean {
    return (
      this.intents.admits(key) && this.reservations.rivalOf({ writes: [key], clears: false }, nobody) === undefined
    );
  }

  /** The first keys of a range, expired or not, each with its size. */
  walk(range: Range, keysMax: number): (readonly [Key, number])[] {
    const walked: (readonly [Key, number])[] = [];
    for (const [key, { weight }] of this.#items.entries(range)) {
      if (!isStagingKey(key, this.level)) walked.push([key, key.length + weight]);
      if (walked.length === keysMax) break;
    }
    return walked;
  }

  /** Writes a value. `old` is the result of `find` for the key. If the expiry is in the past, the key is removed. */
  put(key: Key, old: Item | undefined, value: Bytes, expiresAtMs: number): void {
    if (old?.isPlain === false) this.elements.clearOf(key);
    this.#replace(key, old, value, expiresAtMs, 'plain');
  }

  /** Writes a value without expiry, and reads the old one later. Returns false if `put` must be used instead. */
  putUnseen(key: Key, value: Bytes): boolean {
    const mayWait = this.deferredLookups.isOpen && this.#trial === undefined && this.#uncountedFrom === undefined;
    if (!mayWait || (this.#items.knows(key) && !this.deferredLookups.has(key))) return false;
    this.#replace(key, this.deferredLookups.has(key) ? this.#items.get(key) : undefined, value, noExpiry, 'plain');
    this.deferredLookups.add(key);
    return true;
  }

  #lookUp(key: Key): void {
    const old = this.#items.beneath(key);
    if (old === undefined) return;
    this.#count(key, old.weight, -1);
    if (old.dueAtMs !== noExpiry) this.#expiries.remove(old.dueAtMs, key);
    if (!old.isPlain) this.elements.clearOf(key);
  }

  /**
   * Updates the head of a collection whose elements the caller writes. If the expiry is in the past, everything is
   * removed.
   */
  putHead(key: Key, old: Item | undefined, kind: CollectionKind, head: CollectionHead, expiresAtMs: number): void {
    this.#replace(key, old, bytesOfHead(head), expiresAtMs, kind, head);
  }

  expire(key: Key, item: Item, expiresAtMs: number): void {
    this.#replace(key, item, item.value, expiresAtMs, item.kind);
  }

  #replace(
    key: Key,
    old: Item | undefined,
    value: Bytes,
    expiresAtMs: number,
    kind: ValueKind,
    head?: CollectionHead,
  ): void {
    if (!(expiresAtMs > this.timeMs)) {
      this.remove(key, old);
      if (kind !== 'plain') this.elements.clearOf(key);
      return;
    }

    const item = makeItem(value, this.version, expiresAtMs, kind, this.isInTrial ? undefined : this.history.slabs);
    if (head !== undefined) item.collectionHeader = head;

    this.#beginWrite(key, old);
    assert(old === undefined || old.version <= this.version, 'TX-5: what is written is older than what it replaces');
    this.#store(key, old, item, this.isInTrial);
    this.changeWriter.put(key, item);
    this.#note(kind === 'plain' ? 'put' : 'edit', key, item, old === undefined);
    if (kind === 'sortedSet') this.#checkConverted(key, item);
  }

  /** `mayBeBrief`: scripts often delete a new key before the next checkpoint, which then need not know of it. */
  #store(key: Key, old: Item | undefined, item: Item, mayBeBrief: boolean): void {
    if (old !== undefined) this.#count(key, old.weight, -1);
    this.#count(key, item.weight, 1);

    const oldDueMs = old?.dueAtMs ?? noExpiry;
    const { dueAtMs } = item;
    if (oldDueMs !== dueAtMs) {
      if (oldDueMs !== noExpiry) this.#expiries.remove(oldDueMs, key);
      if (dueAtMs !== noExpiry) this.#expiries.add(dueAtMs, key);
    }

    this.#items.set(key, item, mayBeBrief && old === undefined);
  }

  /** Replaces or removes an item, and leaves the elements, the change feeds and the limit of the next purge alone. */
  exchange(key: Key, old: Item | undefined, item: Item | undefined): void {
    const { added } = this.#expiries;
    if (item !== undefined) this.#store(key, old, item, true);
    else if (old !== undefined) this.#drop(key, old);
    this.#expiries.added = added;
  }

  /** Lets the next purge keep up with keys that got an expiry from `exchange`, or from a trial that stays. */
  noteExpiries(count: number): void {
    this.#expiries.added += count;
  }

  /** Rows that were computed before the cell was raised may arrive after the conversion has passed their key (COL-4). */
  #checkConverted(key: Key, item: Item): void {
    if (this.isInTrial || this.level < levelFor.largeCollections) return;
    const isPassed = this.unconvertedFrom === undefined || key < this.unconvertedFrom;
    if (isPassed && hasLegacyRows(item.kind, item.collectionHeader)) this.unconvertedFrom = key;
  }

  /** Runs writes that change no value, so that change feeds do not report them. */
  unreported(write: () => void): void {
    this.#isUnreported = true;
    write();
    this.#isUnreported = false;
  }

  /** Removes a key that the same command writes again. Keyspace notifications do not report that. */
  vacate(key: Key): void {
    this.cause = replacedCause;
    this.remove(key, this.find(key));
    this.cause = undefined;
  }

  /**
   * Removes a key. `old` is the result of `find` for it. `hasElements` is false if its elements are already removed,
   * because searching for them takes long.
   */
  remove(key: Key, old: Item | undefined, hasElements = true): void {
    if (old === undefined) return;
    this.#beginWrite(key, old);
    if (!old.isPlain && hasElements) this.elements.clearOf(key);
    this.#drop(key, old);
    this.changeWriter.put(key, undefined);
    this.#note('delete', key);
  }

  /** Elements were taken from a key. If a blocked client took them, it waits no more. */
  noteTaken(key: Key): void {
    if (this.waiters.current !== undefined) this.waiters.onTaken(key, this.find(key)?.kind, this.timeMs);
  }

  /** Reports to change feeds who has reserved the key for writing. */
  noteLock(key: Key, label: string): void {
    this.history.add('lock', key, this.version, makeItem(bytesOfText(label), this.version, noExpiry, 'plain'));
  }

  noteRelease(key: Key): void {
    this.history.add('release', key, this.version, undefined);
  }

  /** Writes of a trial are not reported, because they are reverted. */
  #note(kind: ChangeKind, key: Key, item?: Item, isNew = false): void {
    if (this.#isUnreported || isStagingKey(key, this.level) || (this.isInTrial && this.recorder === undefined)) return;

    const cause = this.cause ?? (this.command === undefined ? causeOfRows(kind === 'put') : causeOf(this.command, key));
    if (this.recorder !== undefined) return this.recorder.add(key, item, cause, isNew);

    if (!this.#recordedKeys?.has(key))
      this.history.add(kind, key, this.version, item, kind === 'clear' ? '' : cause, isNew);
    if (kind === 'clear') this.waiters.onClear(this.timeMs);
    else this.waiters.onChange(key, item?.kind, this.timeMs);
  }

  #beginWrite(key: Key, old: Item | undefined): void {
    assert(this.intents.admits(key), 'TX-10: a write passes a transaction that is undecided');
    assert(this.#mayPass(key), 'TX-20: a write passes a reservation of somebody else');
    if (this.#trial !== undefined && !this.#trial.has(key)) this.#trial.set(key, old);
    this.#step?.add(key);
  }

  #mayPass(key: Key): boolean {
    if (this.reservations.isFree || this.holders === undefined) return true;
    return this.reservations.rivalOf({ writes: [key], clears: false }, this.holders) === undefined;
  }

  #drop(key: Key, old: Item): void {
    if (!this.isInTrial) this.newestRemoved = Math.max(this.newestRemoved, old.version);
    this.#count(key, old.weight, -1);
    if (old.dueAtMs !== noExpiry) this.#expiries.remove(old.dueAtMs, key);
    this.#items.delete(key);
  }

  clear(): void {
    assert(this.intents.isFree && this.#trial === undefined, 'TX-10: all is cleared past a transaction');
    assert(this.reservations.isFree, 'TX-20: all is cleared past a reservation');
    this.#note('clear', this.#range.from);
    this.changeWriter.clear();
    this.newestRemoved = this.version;
    this.#items.clear();
    this.elements.clear();
    this.#expiries.clear();
    this.deferredLookups.clear();
    this.keys = 0;
    this.bytes = 0;
    this.#uncountedFrom = undefined;
  }

  /** Returns a limited number of the keys that a purge must visit, the earliest first. */
  dueKeys(): readonly Key[] {
    const keysMax = Math.max(purgedPerBatchMin, 2 * this.#expiries.added);
    this.#expiries.added = 0;

    let due = this.#expiries.due(this.timeMs, keysMax);
    // A replaced value does not expire any more, and must not count towards the limit, so that every replica removes
    // the same keys.
    while (this.deferredLookups.seeAny(due)) due = this.#expiries.due(this.timeMs, keysMax);

    return due;
  }

  removeExpired(key: Key, item: Item): void {
    if (!item.isPlain) this.changeWriter.expireElements(key, item, () => this.elements.clearOf(key));
    this.#drop(key, item);
    this.#note('expire', key);
  }

  /** Starts a trial: the following writes will be reverted. */
  beginTrial(hasSteps = false): void {
    if (hasSteps) this.#step = new Set();
    this.deferredLookups.resolveAll();
    this.#trial = new Map();
    this.elements.beginTrial(this.level >= levelFor.bulkRemoval);
  }

  /** Runs a trial that other replicas do not run. Nothing of it remains but its writes, until they are reverted (SCRIPT-2). */
  speculate(speculation: Speculation, run: () => void): Trial {
    const { timeMs, version } = this;
    const { added } = this.#expiries;
    this.timeMs = Math.max(timeMs, speculation.timeMs);
    this.version = Math.max(version, speculation.afterVersion);
    this.recorder = speculation.recorder;
    this.beginTrial();
    this.elements.allowSwaps();

    run();
    this.recorder = undefined;
    this.timeMs = timeMs;
    this.version = version;
    this.#expiries.added = added;
    return this.#closeTrial();
  }

  /**
   * The writes since the last step of the trial, with their current values. The next step may write the same keys
   * again.
   */
  endStep(step: number): IntendedWrite[] {
    const written = this.#step ?? new Set<Key>();
    this.#step = new Set();
    return [...written].map((key) => {
      const { value, expiresAtMs = noExpiry, kind = 'plain' } = this.#items.get(key) ?? {};
      return { key, value, expiresAtMs, kind, step };
    });
  }

  /** Ends the trial: reverts its writes and returns them. */
  endTrial(): Intended {
    const elements = this.elements.trialWrites();
    const writes: IntendedWrite[] = [];
    for (const key of this.#trial?.keys() ?? []) {
      const now = this.#items.get(key);
      writes.push({ key, value: now?.value, expiresAtMs: now?.expiresAtMs ?? noExpiry, kind: now?.kind ?? 'plain' });
    }

    const { oldItems, revert } = this.#closeTrial();
    revert();

    // Released versions count the expiries that return, and all must purge alike (UP-3).
    for (const old of oldItems.values()) if (old !== undefined && old.dueAtMs !== noExpiry) this.noteExpiries(1);
    return { writes, elements };
  }

  #closeTrial(): Trial {
    const oldItems = must(this.#trial, 'a trial ends that did not begin');
    const elements = this.elements.endTrial();
    this.#step = undefined;
    this.#trial = undefined;

    const revert = (): void => {
      const { newestRemoved } = this;
      elements.revert();
      for (const [key, old] of oldItems) this.exchange(key, this.#items.get(key), old);
      this.newestRemoved = newestRemoved;
    };
    return { oldItems, elements, revert };
  }

  /** Executes write intents with the given version. */
  fulfil({ writes, elements, changes }: Intended, version: number): void {
    this.deferredLookups.resolveAll();
    let highest = Math.max(this.version, version);
    this.command = undefined;
    this.holders = undefined;
    this.version = version;
    this.#recordedKeys = changes && new Set(changes.map(({ key }) => key));

    for (const element of elements) fulfilElement(this, element);

    for (const { key, value, expiresAtMs, kind, step = 0 } of writes) {
      this.version = version + step;
      highest = Math.max(highest, this.version);
      const old = this.#items.get(key);
      if (value === undefined) this.remove(key, old);
      // A blind put also removes the elements of an old collection. The vote did not look for them.
      else if (kind === 'plain') this.put(key, old, value, expiresAtMs);
      else this.#replace(key, old, value, expiresAtMs, kind);
    }

    this.version = highest;
    this.#recordedKeys = undefined;
    if (changes !== undefined) reportChanges(changes, version, this.history, (key) => this.find(key) !== undefined);
  }

  /** When the next key expires, or the next lease or claim may end. */
  nextExpiryMs(): number | undefined {
    const { earliestMs = noExpiry } = this.#expiries;
    const nextMs = Math.min(earliestMs, this.reservations.nextEndMs ?? noExpiry, this.waiters.nextEndMs);
    return nextMs === noExpiry ? undefined : nextMs;
  }

  /**
   * Keeps only the keys below `from` and hands the rest to another cell: adds ranges and rows for a commit, and returns
   * the figures of the rest. Takes time for each key with an expiry. Both cells count their keys later.
   */
  splitAt({ cell, from }: SplitOff, clear: Range[], rows: CellRow[]): StateFigures {
    this.#items.splitAt(from, clear, rows);
    this.elements.splitAt(from, clear, rows);
    for (const row of this.elements.homes.rows(homePrefix(cell), from)) rows.push(row);
    this.elements.homes.resetFrom(from);
    rows.push(...conversionRows(cell, this.level, this.unconvertedFrom), ...this.storeFences.rows(cell));

    this.intents.splitAt({ cell, from }, this.#range, rows);
    this.reservations.splitAt(from, reservationPrefix(cell), rows);
    this.waiters.dropAll();
    this.#expiries.splitAt(from, expiryPrefix(cell), rows);
    this.keys = 0;
    this.bytes = 0;
    this.#range = { from: this.#range.from, to: from };
    this.#uncountedFrom = this.#range.from;
    return { ...this.figures(), uncountedFrom: from };
  }

  /** Counts some of the keys that are not counted yet. */
  countSome(keysMax: number): void {
    const from = this.#uncountedFrom;
    if (from === undefined) return this.deferredLookups.seeSome(keysMax);
    const walked = this.walk({ from, to: this.#range.to }, keysMax);
    for (const [, bytes] of walked) this.bytes += bytes;
    this.keys += walked.length;
    this.#uncountedFrom = walked.length < keysMax ? undefined : keyAfter(walked.at(-1)![0]);
  }

  /** The rows of all expiries, for another cell that takes them over. */
  expiryRows(prefix: Key): Iterable<CellRow> {
    return this.#expiries.rows(prefix);
  }

  freeze(clear: Range[], rows: CellRow[]): void {
    assert(this.deferredLookups.isEmpty, 'CELL-23: what was replaced unseen is about to leave the engine');
    this.#items.freeze(clear, rows);
    this.elements.freeze(clear, rows);
    this.#expiries.freeze(clear, rows);
  }

  committed(): void {
    this.#items.committed();
    this.elements.committed();
    this.#expiries.committed();
  }

  /** Drops everything in memory and continues with the content of the engine and the figures of its checkpoint. */
  load(range: Range, figures: StateFigures): void {
    this.#range = range;
    this.#items.forget(range);
    this.elements.forget(range);
    this.#expiries.load();
    this.deferredLookups.clear();
    this.isDamaged = false;
    this.timeMs = figures.timeMs;
    this.version = figures.version;
    this.newestRemoved = figures.version;
    this.keys = figures.keys;
    this.bytes = figures.bytes;
    this.#uncountedFrom = figures.uncountedFrom;
  }

  figures(): StateFigures {
    const { timeMs, version, keys, bytes } = this;
    return { timeMs, version, keys, bytes, uncountedFrom: this.#uncountedFrom };
  }

  #count(key: Key, valueLength: number, by: 1 | -1): void {
    if ((this.#uncountedFrom !== undefined && key >= this.#uncountedFrom) || isStagingKey(key, this.level)) return;
    this.keys += by;
    this.bytes += by * (key.length + valueLength);
  }

  #begin(readerMs: number): void {
    this.#readerMs = readerMs;
    this.needsTime = false;
    this.answerRoom.reset();
    this.elements.trim();
  }
}
