import {
  assert,
  type ByteSlice,
  type Bytes,
  bytesEqual,
  contains,
  intersection,
  type Key,
  keyOfBytes,
  levelFor,
  lowestKey,
  parse,
  type Range,
  userEnd,
} from '../../foundation/base/index.ts';
import {
  type Answer,
  type AppliedOperation,
  appliedBatch,
  appliedGroup,
  type Command,
  cellOfSession,
  command,
  type Get,
  highestCommandLevel,
  isFeed,
  isRead,
  levelOf,
  movedResult,
  type TransactionName,
} from '../command/index.ts';
import type { AppliedGroup, CellState, LogPosition, MergedRows, ReadResult, SplitOff } from './cellState.ts';
import type { ChangeLog } from './changeLog/changeLog.ts';
import { type Displacement, displacementsOf } from './collections/displacements.ts';
import { isStagingAcross } from './collections/staging.ts';
import { done, doneBytes, early, fenced, forgotten, keptBytes, locked, malformed } from './commands/cachedResults.ts';
import { isWithinClockSkew, type OpenSession, refusalOf } from './commands/openSession.ts';
import { asksForItself } from './commands/operationOutcome.ts';
import { coversKeys } from './commands/rangeCheck.ts';
import { valueOrMissing } from './commands/reads.ts';
import { answerAfterSeal } from './commands/sealedCell.ts';
import { dispatch } from './dispatch.ts';
import type { TransactionFigures } from './figures.ts';
import { History } from './history.ts';
import { noExpiry } from './item.ts';
import { entryResultBytesMax } from './limits.ts';
import { LoadSampler } from './loadSampler.ts';
import type { MergeStage } from './mergeStage.ts';
import { purge } from './purge.ts';
import { readByScript, type ScriptCell } from './scripts/cellStore.ts';
import { ChangeApplier, type ParsedGroup } from './scripts/changeApplier.ts';
import { type DraftedEntry, EntryDraft, type NextEntry } from './scripts/entryDraft.ts';
import { KeptTrials } from './scripts/keptTrials.ts';
import { ScriptClock } from './scripts/scriptClock.ts';
import { EffectsApplier } from './scripts/scriptEffects.ts';
import type { ScriptRunner } from './scripts/scriptRunner.ts';
import { WithheldResult, withheldTokenOf } from './scripts/withheldResult.ts';
import { type Session, Sessions } from './sessions.ts';
import { convertSome, nextConversionMs } from './sortedSets/conversion.ts';
import { StateData } from './stateData.ts';
import { metaPrefix, sessionPrefix } from './stateRanges.ts';
import type { CellRow } from './storage/cellRow.ts';
import {
  aheadRows,
  aheadSuffix,
  emptyMeta,
  levelKey,
  levelRows,
  metaRow,
  metaRows,
  numberIn,
  stageIn,
  stageRow,
  stageSuffix,
  uncountedSuffix,
} from './storage/checkpointMeta.ts';
import { freezeParts, loadParts } from './storage/checkpointParts.ts';
import { examineForUnion, type MergeSide, mergeStates } from './storage/mergeStates.ts';
import { restoreRows } from './storage/restoreRows.ts';
import type { RowReader } from './storage/rowSlots.ts';
import { lockConflictOf, readConflictOf } from './transactions/lockConflicts.ts';
import { endLeases } from './transactions/reservationCommands.ts';

interface StateOptions {
  readonly storage: RowReader;
  readonly cell: string;
  readonly range: Range;
  /** Without it scripts are sent again until their timeout. */
  readonly scripts?: ScriptRunner | undefined;
  readonly changeLog?: ChangeLog | undefined;
}

export function makeState(options: StateOptions): CellState {
  return new State(options);
}

class State implements CellState {
  readonly #storage: RowReader;
  readonly #cell: string;
  #range: Range;
  /** The range as commands see it: users do not know of the reserved keys above theirs. */
  #served: Range;
  readonly #data: StateData;
  readonly #sessions = new Sessions();
  readonly #scripts: ScriptRunner | undefined;
  readonly #changeLog: ChangeLog | undefined;
  readonly loadSampler = new LoadSampler();
  readonly #effects = new EffectsApplier(this.loadSampler.scriptSpans);
  readonly scriptClock = new ScriptClock();
  readonly #withheld = new WithheldResult();
  readonly #trials = new KeptTrials();
  #onSettled: (() => void) | undefined;
  #applied: LogPosition = { epoch: 0, index: 0 };
  /** The engine may contain the row about uncounted keys. */
  #hasUncounted = false;
  #stage: MergeStage | undefined;
  /** The engine may contain the row of the merge stage. */
  #hasStage = false;
  #entryResultBytes = 0;

  constructor({ storage, cell, range, scripts, changeLog }: StateOptions) {
    this.#changeLog = changeLog;
    this.#scripts = scripts;
    this.#storage = storage;
    this.#cell = cell;
    this.#range = range;
    this.#served = servedRange(range);
    this.#data = new StateData(storage, cell, range);
    this.load(range);
  }

  get applied(): LogPosition {
    return this.#applied;
  }

  get timeMs(): number {
    return this.#data.timeMs;
  }

  get version(): number {
    return this.#data.version;
  }

  get size(): { readonly keys: number; readonly bytes: number } {
    return { keys: this.#data.keys, bytes: this.#data.bytes };
  }

  get transactions(): TransactionFigures {
    const { intents, reservations } = this.#data;
    return { undecided: intents.undecided, votes: intents.votes, reserved: reservations.count };
  }

  get itself(): CellState {
    return this;
  }

  get stage(): MergeStage | undefined {
    return this.#stage;
  }

  get level(): number {
    return this.#data.level;
  }

  get isCounted(): boolean {
    return this.isSeen() && this.#data.figures().uncountedFrom === undefined;
  }

  hurry(isNeeded: boolean): void {
    this.#data.deferredLookups.isOpen = isNeeded;
  }

  isSeen(): boolean {
    return this.#data.deferredLookups.isEmpty;
  }

  seeAll(): void {
    this.#data.deferredLookups.resolveAll();
  }

  get history(): History {
    return this.#data.history;
  }

  set history(past: History) {
    this.#data.history = past;
  }

  get isDamaged(): boolean {
    return this.#data.isDamaged;
  }

  get pendingBytes(): number {
    return this.#data.pendingBytes;
  }

  get unflushedBytes(): number {
    return this.#data.elements.unflushedBytes;
  }

  flushSome(bytesMin: number): void {
    this.#data.elements.flushSome(bytesMin);
  }

  apply(position: LogPosition, bytes: Bytes): readonly AppliedGroup[] {
    this.#moveTo(position);
    if (this.isDamaged) return [];

    const parsed = parse(appliedBatch, bytes);
    assert(parsed.ok, () => `the entry ${position.index} is no batch: ${parsed.ok ? '' : parsed.error}`);

    const isConversionDue = parsed.value.timeMs >= nextConversionMs(this.#data);
    this.#data.timeMs = Math.max(this.#data.timeMs, parsed.value.timeMs);
    this.#trials.yieldToTime(this.#data.timeMs);
    endLeases(this.#data);
    this.#data.waiters.endClaims(this.#data.timeMs);
    this.#effects.beginEntry();
    this.#entryResultBytes = 0;

    const { change } = parsed.value;
    const parsedGroups = parsed.value.groups.map(parsedGroupOf);
    const ofScripts = change && this.#changeApplier.apply(change, parsedGroups);

    const groups: AppliedGroup[] = [];
    for (const group of parsedGroups) groups.push(this.#applyGroup(group, ofScripts));

    this.#trials.yieldToPurge(this.#data.timeMs);
    purge(this.#data);
    if (this.#data.unconvertedFrom !== undefined) this.#trials.revert();
    if (isConversionDue) convertSome(this.#data);
    this.#endEntry();

    // Answers that depend on a damaged row are invalid and must not be sent.
    return this.isDamaged ? [] : groups;
  }

  draftEntry(entry: NextEntry): DraftedEntry {
    return new EntryDraft(this.#scriptCell, this.#sessions, entry).draft();
  }

  get #changeApplier(): ChangeApplier {
    return new ChangeApplier(this.#cell, this.#scriptCell, this.#sessions, this.loadSampler);
  }

  get #scriptCell(): ScriptCell {
    return {
      data: this.#data,
      range: this.#served,
      clock: this.scriptClock,
      spans: this.loadSampler.scriptSpans,
      withheld: this.#withheld,
      trials: this.#trials,
      runner: this.#scripts,
    };
  }

  skip(position: LogPosition, now?: MergeStage): void {
    this.#moveTo(position);
    this.#stage = now;
    this.#endEntry();
  }

  raise(position: LogPosition, level: number): void {
    this.#moveTo(position);
    this.#trials.revert();

    const beginsConversion = this.#data.level < levelFor.largeCollections && level >= levelFor.largeCollections;
    this.#data.level = Math.max(this.#data.level, level);
    if (beginsConversion) {
      this.#data.unconvertedFrom = this.#range.from;
      convertSome(this.#data);
    }

    this.#endEntry();
  }

  examine(upper: CellState): void {
    for (const { data } of [this.#side(this), this.#side(upper)]) examineForUnion(data);
  }

  unite(position: LogPosition, upper: CellState): MergedRows {
    this.#moveTo(position);
    return mergeStates(this.#cell, position, this.#side(this), this.#side(upper));
  }

  #side({ itself }: CellState): MergeSide {
    assert(itself instanceof State, 'CELL-18: cells of different kinds are merged');
    itself.#trials.revert();

    const freeze = () => itself.freeze();
    return { data: itself.#data, sessions: itself.#sessions, range: itself.#range, level: itself.#data.level, freeze };
  }

  closing(bytes: Bytes): AppliedGroup | undefined {
    assert(this.#stage?.kind === 'sealed', 'CELL-19: a cell whose log goes on is taken for sealed');
    return answerAfterSeal(this.#sessions, bytes);
  }

  split(position: LogPosition, upper: SplitOff): { clear: Range[]; rows: CellRow[]; past: History } {
    this.#moveTo(position);
    this.#trials.revert();

    const clear: Range[] = [];
    const rows: CellRow[] = [];
    const past = this.history.partOf({ from: upper.from, to: this.#range.to });
    this.seeAll();

    const { changeWriter, elements } = this.#data;
    if (!this.isDamaged) changeWriter.mute(() => elements.separateAt(upper.from));
    if (this.isDamaged) return { clear, rows, past };

    this.#endEntry();
    changeWriter.flush();

    const figures = this.#data.splitAt(upper, clear, rows);
    this.#range = { from: this.#range.from, to: upper.from };
    this.#served = servedRange(this.#range);
    this.#beginChanges();
    this.#hasUncounted = true;
    this.loadSampler.forget();
    rows.push(...metaRows(upper.cell, position, figures), ...aheadRows(upper.cell, past.offset));
    rows.push(...levelRows(upper.cell, this.#data.level));
    return { clear, rows, past };
  }

  read(bytes: Bytes, nowMs: number, waitedMs = 0): ReadResult {
    const parsed = parse(command, bytes);
    if (!parsed.ok || !isRead(parsed.value)) return malformed;
    if (!coversKeys(parsed.value, this.#served)) return movedResult;

    // A damaged state must not let reads wait here either. The state that replaces it may be older, so a change feed
    // could report changes twice.
    if (this.isDamaged) return 'damaged';

    const begins = 'at' in parsed.value && parsed.value.at === this.#range.from;
    if (parsed.value.kind === 'border') return begins ? done : 'needs leader';

    // The lowest cell has no cell below it to merge with.
    if (parsed.value.kind === 'merge') return begins && this.#range.from !== lowestKey ? 'needs leader' : done;
    if (parsed.value.kind === 'arrange') return 'needs leader';
    if (isFeed(parsed.value)) return this.history.isAwaited(parsed.value) ? 'needs change' : this.changes(parsed.value);

    const obstruction = readConflictOf(this.#data, parsed.value, nowMs, waitedMs);
    if (obstruction !== undefined) return obstruction;

    this.#trials.yieldTo(parsed.value);
    this.#data.beginRead(nowMs);
    const encoded =
      parsed.value.kind === 'readScript'
        ? readByScript(this.#scriptCell, parsed.value)
        : doneBytes(dispatch(this.#data, this.#sessions, parsed.value), this.#data.answerRoom.isLarge);
    if (this.isDamaged) return 'damaged';
    if (this.#data.needsTime) return 'needs time';

    this.loadSampler.note(parsed.value, encoded.length);
    return encoded;
  }

  find(command: Get, nowMs: () => number): Answer | undefined {
    if (!contains(this.#served, command.key) || lockConflictOf(this.#data, command) !== undefined) return undefined;
    this.loadSampler.note(command);
    this.#trials.yieldTo(command);
    const item = this.#data.find(command.key);
    this.#data.beginRead((item?.dueAtMs ?? noExpiry) === noExpiry ? 0 : nowMs());
    const answer = valueOrMissing(this.#data, item !== undefined && this.#data.isLive(item) ? item : undefined);
    return this.isDamaged || this.#data.needsTime ? undefined : answer;
  }

  whenSettled(run: () => void): void {
    this.#onSettled = run;
  }

  isLocked(bytes: Bytes): boolean {
    const parsed = parse(command, bytes);
    return parsed.ok && lockConflictOf(this.#data, parsed.value) !== undefined;
  }

  changes(command: Command & { readonly kind: 'changes' | 'events' }): Bytes {
    const held = intersection(command, this.#served);
    if (held === undefined) return movedResult;
    const part = this.history.read({ ...command, ...held, isNamed: command.kind === 'events' });
    return doneBytes({ kind: 'changes', ...part });
  }

  countSome(keysMax: number): void {
    this.#trials.revert();
    this.#data.countSome(keysMax);
  }

  displacements(): readonly Displacement[] {
    return displacementsOf(this.#data);
  }

  isStagingAcross(border: Key): boolean {
    return isStagingAcross(this.#data, border);
  }

  walk(from: Key, keysMax: number): (readonly [Key, number])[] {
    return this.#data.walk({ from, to: this.#range.to }, keysMax);
  }

  nextExpiryMs(): number | undefined {
    const nextMs = Math.min(this.#data.nextExpiryMs() ?? noExpiry, nextConversionMs(this.#data));
    return nextMs === noExpiry ? undefined : nextMs;
  }

  isDecidedUpTo(timeMs: number): boolean {
    return this.#data.intents.isDecidedUpTo(timeMs);
  }

  overdue(nowMs: number): readonly TransactionName[] {
    return this.#data.intents.overdue(nowMs);
  }

  freeze(): { readonly clear: readonly Range[]; readonly rows: readonly CellRow[] } {
    assert(!this.isDamaged, 'a damaged state is about to become a checkpoint');
    this.#trials.revert();
    // After a restart only the entries after the checkpoint are recorded again.
    this.#data.changeWriter.flush();

    const clear: Range[] = [];
    const rows: CellRow[] = [];
    this.#data.freeze(clear, rows);
    this.#sessions.freeze(sessionPrefix(this.#cell), rows);
    freezeParts(this.#cell, this.#data, rows);

    const [meta, uncounted] = metaRows(this.#cell, this.#applied, this.#data.figures());
    rows.push(meta, ...aheadRows(this.#cell, this.history.offset), ...levelRows(this.#cell, this.#data.level));
    if (this.#stage !== undefined || this.#hasStage) rows.push(stageRow(this.#cell, this.#stage));
    this.#hasStage = this.#stage !== undefined;
    if (this.#hasUncounted) rows.push(uncounted);
    this.#hasUncounted = uncounted.value !== undefined;
    return { clear, rows };
  }

  committed(): void {
    this.#data.committed();
  }

  load(range: Range): void {
    this.#data.changeWriter.flush();
    this.#trials.clear();
    this.#range = range;
    this.#served = servedRange(range);

    const row = this.#storage.get(metaPrefix(this.#cell));
    const parsed = row === undefined ? undefined : parse(metaRow, row === 'damaged' ? new Uint8Array(0) : row);
    const meta = parsed?.ok ? parsed.value : emptyMeta;
    this.#applied = { epoch: meta.epoch, index: meta.index };

    const uncounted = this.#storage.get(metaPrefix(this.#cell) + uncountedSuffix);
    this.#hasUncounted = uncounted !== undefined;

    const uncountedFrom = uncounted instanceof Uint8Array ? keyOfBytes(uncounted) : undefined;
    this.#data.load(range, { ...meta, uncountedFrom });
    if (uncounted === 'damaged') this.#data.isDamaged = true;
    if (parsed !== undefined && !parsed.ok) this.#data.isDamaged = true;
    this.#sessions.clear();

    const areWhole = [
      restoreRows(this.#storage, sessionPrefix(this.#cell), (id, row) => this.#sessions.restore(id, row)),
      loadParts(this.#storage, this.#cell, this.#data),
    ];
    if (!areWhole.every(Boolean) || !this.#loadCourse(meta.index)) this.#data.isDamaged = true;
    this.#beginChanges();
  }

  #beginChanges(): void {
    this.#data.changeWriter.begin(this.#changeLog, this.#range, this.history.currentPosition.index);
  }

  #endEntry(): void {
    this.#data.changeWriter.endEntry(this.history.currentPosition.index);
  }

  /**
   * Loads the merge stage, the feature level and the offset of positions. Returns false if any of them cannot be
   * decoded.
   */
  #loadCourse(index: number): boolean {
    const rows = [stageSuffix, aheadSuffix].map((suffix) => this.#storage.get(metaPrefix(this.#cell) + suffix));
    const now = stageIn(rows[0]);
    const ahead = numberIn(rows[1]);
    const level = numberIn(this.#storage.get(levelKey(this.#cell)));
    this.#data.level = level === 'damaged' ? 0 : level;
    this.#stage = now === 'damaged' ? undefined : now;
    this.#hasStage = rows[0] !== undefined;

    // The old history may be in use by another cell.
    this.#data.history = new History();
    this.history.forget(index, ahead === 'damaged' ? 0 : ahead);
    return now !== 'damaged' && ahead !== 'damaged' && level !== 'damaged';
  }

  #moveTo(position: LogPosition): void {
    const { epoch, index } = this.#applied;
    assert(
      position.epoch >= epoch && position.index > index,
      () => `entry ${position.index} is applied after ${index}`,
    );
    this.#applied = position;
    this.history.begin(position.index);
  }

  /** `ofScripts`: the results of the operations that the net change of the entry has executed. */
  #applyGroup(group: ParsedGroup, ofScripts: ReadonlyMap<AppliedOperation, Bytes> | undefined): AppliedGroup {
    const { session: id, acknowledgedBelow, operations, storeEpoch } = group;
    const isOwn = cellOfSession(id) === this.#cell;
    const results: { sequence: number; result: Bytes }[] = [];
    let session = this.#sessions.get(id);

    if (session !== undefined) {
      this.#sessions.touch(session, this.#data.timeMs);
      this.#sessions.acknowledge(session, acknowledgedBelow);
    }

    for (const operation of operations) {
      const result = ofScripts?.get(operation) ?? this.#applyOperation(id, isOwn, session, operation, storeEpoch);
      results.push({ sequence: operation.sequence, result });
      session ??= this.#sessions.get(id);
    }

    return { session: id, results };
  }

  /**
   * Executes a new operation, and repeats the answer of a known one. For the session of a merged cell only the results
   * of executed operations are known. Its other operations must be retried with new ids (CELL-19).
   */
  #applyOperation(
    id: string,
    isOwn: boolean,
    known: Session | undefined,
    operation: AppliedOperation,
    storeEpoch: number | undefined,
  ): Bytes {
    const { sequence, after } = operation;
    if (known !== undefined) {
      const before = known.results.get(sequence);
      if (before !== undefined) return before;
      if (sequence < known.floor) return forgotten;
    }

    const { bytes, at, end } = operation.command;
    const parsed = parse(command, bytes, at, end);
    const isMoved = !isOwn || (parsed.ok && !coversKeys(parsed.value, this.#served));
    if (known !== undefined && !isMoved && after >= known.floor && after > 0) {
      // The operation that must come first may still arrive, even later in this same batch, or is executed by another
      // cell (TX-8).
      const followed = known.results.get(after);
      if (followed === undefined || bytesEqual(followed, movedResult)) return early;
    }

    const opened =
      known ?? (isOwn && parsed.ok && parsed.value.kind === 'openSession' ? this.#open(id, parsed.value) : undefined);
    if (opened === undefined) return refusalOf(parsed.ok ? parsed.value : undefined, this.#data.timeMs);

    // The client retries with the same id while it is blocked, or until the cell has reached the system's level.
    if (parsed.ok && this.#data.level < highestCommandLevel && levelOf(parsed.value) > this.#data.level) return locked;

    if (parsed.ok) this.#trials.yieldTo(parsed.value);

    const obstruction = parsed.ok && !isMoved ? lockConflictOf(this.#data, parsed.value) : undefined;
    if (obstruction !== undefined) return obstruction;
    if (!isMoved && parsed.ok && this.#isOutdated(parsed.value)) return locked;
    if (!isMoved && this.#isEntryFull) return locked;

    const isSound = parsed.ok && !asksForItself(parsed.value, id, sequence) && this.#knows(parsed.value);
    const result = isMoved ? movedResult : isSound ? this.#execute(parsed.value, end - at, storeEpoch) : malformed;
    const token = isSound && !isMoved && result !== fenced ? withheldTokenOf(parsed.value) : undefined;

    // If the operation cancelled another one, the result of that may have taken the last free place.
    if (sequence >= opened.floor) this.#sessions.keep(opened, sequence, token === undefined ? result : forgotten);
    return token === undefined ? result : this.#withheld.take(token);
  }

  /** Every replica holds all results of an entry in memory (TX-30). */
  get #isEntryFull(): boolean {
    return this.#entryResultBytes > entryResultBytesMax && this.#data.level >= levelFor.largeAnswers;
  }

  #isOutdated(command: Command): boolean {
    return command.kind === 'scriptEffects' && !this.#effects.isValid(this.#data, command);
  }

  /** Whether the feature level of the cell supports the command. */
  #knows(command: Command): boolean {
    if (command.kind !== 'prepare' || command.how.steps.length === 0) return true;
    const count = command.how.steps.reduce((sum, one) => sum + one, 0);
    return this.#data.level > 0 && count === command.commands.length;
  }

  /** `bytes`: the length of the encoded command. */
  #execute(command: Command, bytes: number, storeEpoch: number | undefined): Bytes {
    if (this.#data.storeFences.refuses(command, storeEpoch)) return fenced;

    this.loadSampler.note(command, bytes, true);
    this.#data.beginOperation();

    const { claims } = this.#data.waiters;
    const answer = keptBytes(
      command.kind === 'scriptEffects'
        ? this.#effects.apply(this.#data, command)
        : dispatch(this.#data, this.#sessions, command),
      this.#data.answerRoom.isLarge,
    );
    this.#entryResultBytes += answer.length;
    if (command.kind === 'settle' || this.#data.waiters.claims < claims) this.#onSettled?.();
    return answer;
  }

  #open(id: string, opening: OpenSession): Session | undefined {
    const { timeMs, level } = this.#data;
    return isWithinClockSkew(opening, timeMs) ? this.#sessions.open(id, timeMs, level) : undefined;
  }
}

/**
 * A malformed group must not fail an assertion: all members would stop at it, again at each start. No client waits for
 * the answer to a group that cannot be decoded.
 */
function parsedGroupOf({ bytes, at, end }: ByteSlice): ParsedGroup {
  const parsed = parse(appliedGroup, bytes, at, end);
  return parsed.ok ? parsed.value : { session: '', acknowledgedBelow: 0, operations: [] };
}

function servedRange({ from, to }: Range): Range {
  return { from, to: userEnd(to) };
}
