import { type Bytes, bytesEqual, type Key, levelFor, parse } from '../../../foundation/base/index.ts';
import { appliedGroup, command, movedResult, type Operation, operationGroup, scriptTag } from '../../command/index.ts';
import { coversKeys } from '../commands/rangeCheck.ts';
import {
  changeBytesMax,
  changeBytesPerScript,
  changeGrowthMax,
  entryChangeBytesMax,
  entryStepsMax,
  searchedGroupBytesMax,
  stackedTrialsMax,
} from '../limits.ts';
import type { Sessions } from '../sessions.ts';
import type { StateData } from '../stateData.ts';
import type { Trial } from '../trial.ts';
import { firstVersionAt } from '../versions.ts';
import type { ScriptCell } from './cellStore.ts';
import { ChangeBuilder } from './changeBuilder.ts';
import { type DraftedGroup, type DraftedOperation, EntryEncoder } from './entryEncoder.ts';
import type { KeptTrial } from './keptTrials.ts';
import type { ScriptRequest } from './scriptRunner.ts';
import { ScriptTrial } from './scriptTrial.ts';
import { WrittenKeys } from './writtenKeys.ts';

/** The entry that a leader is about to propose. */
export interface NextEntry {
  readonly timeMs: number;
  /** Encoded groups, some of them with scripts. */
  readonly groups: readonly Bytes[];
  /** The writes of each entry that is proposed and not applied yet. */
  readonly inFlight: readonly WrittenKeys[];
}

export interface DraftedEntry {
  /** The first groups, without their scripts. The others wait for a later entry. */
  readonly groups: readonly Bytes[];
  /** The operations that are left of the last of these groups. */
  readonly rest: Bytes | undefined;
  /** The net change of the scripts. Without it the groups have their commands. */
  readonly change: Bytes | undefined;
  /** The keys that the entry writes. */
  readonly written: WrittenKeys;
}

/** Whether an encoded group has a script. */
export function hasScript(group: Bytes): boolean {
  if (group.length <= searchedGroupBytesMax && !group.includes(scriptTag)) return false;

  const parsed = parse(appliedGroup, group);
  return (
    parsed.ok && parsed.value.operations.some(({ command: { bytes, at, end } }) => at < end && bytes[at] === scriptTag)
  );
}

/**
 * Runs the scripts of the next entry one after the other in a single trial, so that each sees the writes of those before
 * it. The result is a proposal: the replicas check it (SCRIPT-1).
 */
export class EntryDraft {
  readonly #data: StateData;
  readonly #sessions: Sessions;
  readonly #cell: ScriptCell;
  readonly #entry: NextEntry;
  readonly #builder: ChangeBuilder;
  /** The operations of this entry, with the writes of those that the trial does not contain. */
  readonly #written = new WrittenKeys();
  /** Its operations that come after its net change. */
  readonly #later = new WrittenKeys();
  readonly #groups: DraftedGroup[] = [];
  readonly #afterVersion: number;
  readonly #pendingBytesMax: number;
  /** The trial cannot become a net change. */
  #needsCommands: boolean;
  /** A script has touched a key that a kept trial has written. */
  #isStacked = false;
  #place = 0;
  #requestBytes = 0;
  #steps = 0;
  #isClosed = false;

  constructor(cell: ScriptCell, sessions: Sessions, entry: NextEntry) {
    const { data, trials } = cell;
    const { timeMs, inFlight } = entry;

    // The entry of any other trial was replaced in the log, or was never proposed.
    const proposed = inFlight.filter(({ change }) => change?.kept !== undefined && trials.includes(change.kept));
    if (proposed.length < trials.count) trials.revert();

    this.#data = data;
    this.#sessions = sessions;
    this.#cell = cell;
    this.#entry = entry;
    this.#pendingBytesMax = data.pendingBytes + entryChangeBytesMax;
    this.#needsCommands =
      data.level < levelFor.netChanges || data.unconvertedFrom !== undefined || timeMs < trials.pausedUntilMs;

    const lastVersions = inFlight.map(({ change }) => change?.lastVersion ?? 0);
    // The purge after an entry may take a version too.
    const operations = inFlight.reduce((sum, { operationCount }) => sum + operationCount + 1, 0);
    this.#afterVersion =
      Math.max(data.version, firstVersionAt(Math.max(timeMs, data.timeMs)), ...lastVersions) + operations;
    this.#builder = new ChangeBuilder(data, this.#afterVersion + 1);
  }

  draft(): DraftedEntry {
    const timeMs = Math.max(this.#entry.timeMs, this.#data.timeMs);
    const speculation = { timeMs, afterVersion: this.#afterVersion, recorder: this.#builder };
    const trial = this.#data.speculate(speculation, () => this.#takeGroups());

    const kept = this.#keep(trial, timeMs);
    const encoder = new EntryEncoder(this.#cell, this.#builder, this.#written);
    if (kept !== undefined) return encoder.withChange(this.#groups, kept);

    trial.revert();
    if (this.#isStacked) this.#cell.trials.pauseAfter(timeMs);
    this.#written.addKeys(trial.oldItems.keys());
    return encoder.withCommands(this.#groups);
  }

  /** Rows can be far larger than the commands that wrote them, as for one bit of a long value. */
  #keep(trial: Trial, timeMs: number): KeptTrial | undefined {
    const { scriptCount } = this.#builder;
    if (this.#needsCommands || scriptCount === 0 || trial.elements.hasSwaps || this.#data.isDamaged) return undefined;

    const fairBytes = scriptCount * changeBytesPerScript + this.#requestBytes * changeGrowthMax;
    const follows = this.#isStacked ? this.#cell.trials.last!.change.firstVersion : undefined;
    const kept = this.#builder.build(trial, timeMs, follows, Math.min(changeBytesMax, fairBytes));
    if (kept !== undefined) this.#cell.trials.add(kept);

    return kept;
  }

  #takeGroups(): void {
    for (const bytes of this.#entry.groups) {
      const parsed = parse(operationGroup, bytes);
      const group = parsed.ok ? parsed.value : undefined;
      const taken: DraftedOperation[] = [];
      this.#groups.push({ bytes, group, taken });

      for (const operation of group?.operations ?? []) {
        const drafted = this.#isClosed ? undefined : this.#take(group!.session, operation);
        if (drafted === undefined) return;

        taken.push(drafted);
        this.#place++;
      }
    }
  }

  /** Returns undefined if the operation must wait for a later entry. */
  #take(session: string, operation: Operation): DraftedOperation | undefined {
    const parsed = parse(command, operation.command);
    if (!parsed.ok) return { operation, isDue: false };

    const isDue = this.#isDue(session, operation);
    const request = parsed.value.kind === 'script' ? parsed.value : undefined;
    if (request === undefined) this.#written.add(parsed.value);

    const drafted = request && isDue ? this.#takeScript(session, operation, request) : { operation, request, isDue };
    if (!drafted?.isDue) return drafted;

    this.#written.addOperation(session, operation.sequence);
    if (drafted.run === undefined || drafted.run.isAborted) this.#later.addOperation(session, operation.sequence);
    return drafted;
  }

  /**
   * Whether the replicas will execute the operation: it is no repetition, and does not overtake the one that it must
   * follow. The writes of any other script would invalidate the later ones of the trial (SCRIPT-7).
   */
  #isDue(session: string, { sequence, after }: Operation): boolean {
    const followed = this.#sessions.get(session)?.results.get(after);
    if (followed !== undefined && bytesEqual(followed, movedResult)) return false;

    return !this.#comesEarlier(session, sequence) && (after === 0 || this.#comesEarlier(session, after));
  }

  #comesEarlier(session: string, sequence: number): boolean {
    const known = this.#sessions.get(session);
    const isApplied = known !== undefined && (sequence < known.floor || known.results.has(sequence));
    const hasIt = (written: WrittenKeys): boolean => written.hasOperation(session, sequence);

    return isApplied || hasIt(this.#written) || this.#entry.inFlight.some(hasIt);
  }

  #takeScript(session: string, operation: Operation, request: ScriptRequest): DraftedOperation | undefined {
    const { runner, range, trials } = this.#cell;
    if (runner === undefined) return { operation, request, isDue: false };
    if (!coversKeys(request, range)) return { operation, request, isDue: false, isApart: true };

    // A net change is applied first, so it can neither follow an operation of its entry nor the opening of its session.
    const mustFollow = this.#later.hasOperation(session, operation.after) || this.#sessions.get(session) === undefined;
    if (mustFollow && this.#isStacked) return undefined;
    this.#needsCommands ||= mustFollow;

    const awaited = this.#awaitedWrites();
    if (runner.isPausing || request.keys.some((key) => awaited.some((written) => written.has(key)))) return undefined;

    const isAlone = this.#place === 0 && this.#entry.inFlight.length === 0;
    const hasWritten = (key: Key): boolean => this.#builder.hasWritten(key) || trials.hasWritten(key);
    const run = new ScriptTrial({ cell: this.#cell, builder: this.#builder, awaited, isAlone, hasWritten });
    run.run(runner, request);

    const isStacked = trials.count > 0 && [...run.touched].some((key) => trials.hasWritten(this.#builder.keyAt(key)));
    this.#isStacked ||= isStacked;
    this.#note(run, request);

    const isDue = run.result !== undefined;
    return run.stop === 'wait' ? undefined : { operation, request, isDue, run, isAlone, isStacked };
  }

  /** A kept trial is part of the state that the scripts see. They wait for it if they cannot build on it. */
  #awaitedWrites(): readonly WrittenKeys[] {
    const { trials } = this.#cell;
    const mayStack = !this.#needsCommands && trials.count < stackedTrialsMax;
    const awaited = [this.#written];

    for (const written of this.#entry.inFlight) {
      const { change } = written;
      const isSeen = mayStack && change?.kept !== undefined && trials.includes(change.kept);

      awaited.push(written);
      if (change !== undefined && !isSeen) awaited.push(change.keys);
    }

    return awaited.filter(({ hasKeys }) => hasKeys);
  }

  #note(run: ScriptTrial, request: ScriptRequest): void {
    const { result, isAborted, commands, touched } = run;
    const isWhole = result !== undefined && !isAborted;
    this.#steps += run.steps;
    this.#requestBytes += request.program.length;

    if (isWhole) this.#builder.addScript(this.#place, result, touched);

    // Then the trial contains writes that will not be applied.
    const hasSurplus = !isWhole && commands.length > 0;
    this.#needsCommands ||= hasSurplus || !run.isChecked;
    this.#isClosed ||= hasSurplus || this.#isFull;
  }

  get #isFull(): boolean {
    if (this.#data.pendingBytes > this.#pendingBytesMax || this.#builder.bytes > changeBytesMax / 4) return true;
    return this.#steps > entryStepsMax || this.#cell.clock.entryMsMin > this.#entry.timeMs;
  }
}
