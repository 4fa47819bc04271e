import { type Bytes, encode, type Key, levelFor, parse } from '../../base/index.ts';
import {
  appliedGroup,
  command,
  commandBytesMax,
  footprintOf,
  isRead,
  movedResult,
  type Operation,
  operationGroup,
  type SimpleAnswer,
  type SimpleCommand,
  scriptTag,
} from '../../command/index.ts';
import { coversKeys } from '../commands/rangeCheck.ts';
import {
  checkedKeysMax,
  effectsBytesMax,
  entryChangeBytesMax,
  entryStepsMax,
  searchedGroupBytesMax,
} from '../limits.ts';
import type { Sessions } from '../sessions.ts';
import type { StateData } from '../stateData.ts';
import { executeInScript, obstacleOf, type ScriptCell, storeOf } from './cellStore.ts';
import { type ScriptEffects, versionOf, versionOfPlace } from './scriptEffects.ts';
import { runUntilStop, type ScriptRequest, ScriptStop } from './scriptRunner.ts';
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
  /** The first groups, with effects in place of scripts. The others wait for a later entry. */
  readonly groups: readonly Bytes[];
  /** The operations that are left of the last of these groups. */
  readonly rest: Bytes | undefined;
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

type Checks = ScriptEffects['checks'];
type Commands = ScriptEffects['commands'];

/** `wait`: an earlier operation that is not applied yet writes one of its keys, or it has too many keys to check. */
type Stop = 'wait' | 'apart' | SimpleCommand;

/**
 * Runs the scripts of the next entry one after the other in a single trial, so that each sees the writes of those before
 * it. The result is a proposal: the replicas check it (SCRIPT-1).
 */
export class EntryDraft {
  readonly #data: StateData;
  readonly #sessions: Sessions;
  readonly #cell: ScriptCell;
  readonly #entry: NextEntry;
  /** The writes of the other operations of this entry, which the trial does not contain. */
  readonly #unapplied = new WrittenKeys();
  /** The place of the last script that wrote each key. */
  readonly #writers = new Map<Key, number>();
  readonly #pendingBytesMax: number;
  #place = 0;
  #operations = 0;
  #bytes = 0;
  #steps = 0;
  #isClosed = false;

  constructor(cell: ScriptCell, sessions: Sessions, entry: NextEntry) {
    this.#data = cell.data;
    this.#sessions = sessions;
    this.#cell = cell;
    this.#entry = entry;
    this.#pendingBytesMax = cell.data.pendingBytes + entryChangeBytesMax;
  }

  draft(): DraftedEntry {
    const { groups, rest } = this.#data.speculate(this.#entry.timeMs, () => {
      const groups: Bytes[] = [];
      for (const bytes of this.#entry.groups) {
        const parsed = parse(operationGroup, bytes);
        if (!parsed.ok) {
          groups.push(bytes);
          continue;
        }

        const group = parsed.value;
        const operations = this.#take(group.session, group.operations);
        const left = group.operations.slice(operations.length);
        if (operations.length === 0 && left.length > 0) break;

        const { session, acknowledgedBelow } = group;
        groups.push(encode(operationGroup, { session, acknowledgedBelow, operations }));
        if (left.length > 0) return { groups, rest: encode(operationGroup, { ...group, operations: left }) };
      }
      return { groups, rest: undefined };
    });
    this.#unapplied.addKeys(this.#writers.keys());
    return { groups, rest, written: this.#unapplied };
  }

  /** Returns the first operations, as many as fit this entry. */
  #take(session: string, operations: readonly Operation[]): Operation[] {
    const taken: Operation[] = [];
    for (const operation of operations) {
      const logged = this.#isClosed ? undefined : this.#loggedFor(session, operation);
      if (logged === undefined) break;
      taken.push({ sequence: operation.sequence, after: operation.after, command: logged });
      this.#operations++;
    }
    return taken;
  }

  #loggedFor(session: string, operation: Operation): Bytes | undefined {
    const parsed = parse(command, operation.command);
    if (!parsed.ok) return operation.command;

    const isDue = this.#isDue(session, operation);
    if (parsed.value.kind !== 'script') {
      this.#unapplied.add(parsed.value);
      if (isDue) this.#unapplied.addOperation(session, operation.sequence);
      return operation.command;
    }

    const effects = isDue ? this.#run(parsed.value) : this.#effectsOf(parsed.value);
    const logged = effects && this.#encoded(effects);
    if (logged !== undefined && effects?.result !== undefined)
      this.#unapplied.addOperation(session, operation.sequence);

    this.#isClosed ||= logged === undefined || this.#isFull;
    this.#place++;
    return logged;
  }

  get #isFull(): boolean {
    if (this.#data.pendingBytes > this.#pendingBytesMax) return true;
    return this.#steps > entryStepsMax || this.#cell.clock.entryMsMin > this.#entry.timeMs;
  }

  /**
   * Whether the replicas will execute the operation: it is no repetition, and does not overtake the one that it must
   * follow. The writes of any other script would invalidate the later ones of the trial (SCRIPT-7).
   */
  #isDue(session: string, { sequence, after }: Operation): boolean {
    return !this.#comesEarlier(session, sequence) && (after === 0 || this.#comesEarlier(session, after));
  }

  #comesEarlier(session: string, sequence: number): boolean {
    const known = this.#sessions.get(session);
    const isApplied = known !== undefined && (sequence < known.floor || known.results.has(sequence));
    return isApplied || this.#isAwaited((written) => written.hasOperation(session, sequence));
  }

  /** Large effects get an entry of their own with nothing in flight, so that a new leader can receive the log's end. */
  #encoded(effects: ScriptEffects): Bytes | undefined {
    const bytes = encode(command, effects);
    this.#bytes += bytes.length;
    this.#isClosed ||= this.#bytes > effectsBytesMax;
    if (bytes.length > commandBytesMax) return this.#encodedWithoutResult(effects);

    return bytes.length <= effectsBytesMax || this.#isAlone ? bytes : undefined;
  }

  #encodedWithoutResult(effects: ScriptEffects): Bytes | undefined {
    const { result, stop } = effects;
    if (result === undefined || stop === 'withheld' || this.#data.level < levelFor.largeAnswers)
      return encode(command, { ...effects, checks: [], commands: [], result: undefined, stop: 'tooLarge' });

    if (!this.#isAlone) return undefined;
    return this.#encoded({ ...effects, result: this.#cell.withheld.keep(result), stop: 'withheld' });
  }

  /** Whether the next operation will be applied to exactly the state that the trial began with. */
  get #isAlone(): boolean {
    return this.#operations === 0 && this.#entry.inFlight.length === 0;
  }

  /** Every field is named, because this runs for each script and spreading costs ten times as much. */
  #effectsOf(request: ScriptRequest, checks: Checks = [], commands: Commands = [], result?: Bytes): ScriptEffects {
    const at = request.keys[0] ?? '';
    return { kind: 'scriptEffects', at, place: this.#place, checks, commands, result, stop: 'none' };
  }

  /** Undefined if the script must wait for a later entry. */
  #run(request: ScriptRequest): ScriptEffects | undefined {
    const { runner, range } = this.#cell;
    if (runner === undefined) return this.#effectsOf(request);
    if (!coversKeys(request, range)) return { ...this.#effectsOf(request), stop: 'apart' };
    if (runner.isPausing || request.keys.some((key) => this.#isAwaited((keys) => keys.has(key)))) return undefined;

    const checks = new Map<Key, number>();
    const commands: SimpleCommand[] = [];
    const execute = (one: SimpleCommand): SimpleAnswer => this.#execute(one, checks, commands);
    this.#data.beginOperation();

    const end = runUntilStop<Stop>(runner, request, storeOf(this.#cell, execute));
    const hasEnded = end !== undefined && !(end instanceof ScriptStop) && !this.#data.isDamaged;
    if (hasEnded) this.#steps += end.steps;
    if (hasEnded && !end.isAborted) {
      for (const one of commands) for (const key of footprintOf(one).writes) this.#writers.set(key, this.#place);
      const checked: Checks[number][] = [];
      for (const [key, version] of checks) checked.push({ key, version });
      return this.#effectsOf(request, checked, commands, end.result);
    }

    const none = this.#effectsOf(request);
    // The trial contains writes that will not be applied.
    this.#isClosed ||= commands.length > 0;
    if (!(end instanceof ScriptStop)) return hasEnded ? { ...none, result: end.result } : none;
    if (end.reason === 'wait') return undefined;
    // A command that met a lock meets it in the log too. Then the script is sent again when the lock has ended.
    return end.reason === 'apart' ? { ...none, stop: 'apart' } : { ...none, commands: [end.reason] };
  }

  #execute(one: SimpleCommand, checks: Map<Key, number>, commands: SimpleCommand[]): SimpleAnswer {
    const obstacle = obstacleOf(this.#data, this.#cell.range, one);
    if (obstacle !== undefined) throw new ScriptStop<Stop>(obstacle === movedResult ? 'apart' : one);

    const footprint = footprintOf(one);
    if (this.#isAwaited((keys) => keys.meets(footprint))) throw new ScriptStop<Stop>('wait');

    for (const keys of [footprint.reads, footprint.writes]) {
      for (const key of keys) {
        if (checks.has(key)) continue;
        if (checks.size >= checkedKeysMax) {
          if (this.#isAlone) break;
          throw new ScriptStop<Stop>('wait');
        }

        const writer = this.#writers.get(key);
        checks.set(key, writer === undefined ? versionOf(this.#data, key) : versionOfPlace(writer));
      }
    }

    const logged = isRead(one) ? undefined : this.#withoutMissingKeys(one);
    if (logged !== undefined) commands.push(logged);
    return executeInScript(this.#data, one);
  }

  /** Job queues delete several keys for each job, most of which do not exist. Undefined if nothing is left to log. */
  #withoutMissingKeys(write: SimpleCommand): SimpleCommand | undefined {
    if (write.kind !== 'delete') return write;

    const keys = write.keys.filter((key) => this.#data.find(key) !== undefined);
    return keys.length === 0 ? undefined : { kind: 'delete', keys };
  }

  #isAwaited(isAffected: (keys: WrittenKeys) => boolean): boolean {
    return isAffected(this.#unapplied) || this.#entry.inFlight.some(isAffected);
  }
}
