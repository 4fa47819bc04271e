import { type Bytes, encode, type Key, parse, type Range } from '../../base/index.ts';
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
import { effectsBytesMax } from '../limits.ts';
import type { Sessions } from '../sessions.ts';
import type { StateData } from '../stateData.ts';
import { executeInScript, obstacleOf } from './cellStore.ts';
import { type ScriptEffects, versionOf, versionOfPlace } from './scriptEffects.ts';
import { runUntilStop, type ScriptRequest, type ScriptRunner, ScriptStop } from './scriptRunner.ts';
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
  if (!group.includes(scriptTag)) return false;
  const parsed = parse(appliedGroup, group);
  return (
    parsed.ok && parsed.value.operations.some(({ command: { bytes, at, end } }) => at < end && bytes[at] === scriptTag)
  );
}

type Checks = ScriptEffects['checks'];
type Commands = ScriptEffects['commands'];

/** `wait`: an earlier operation that is not applied yet writes one of its keys. */
type Stop = 'wait' | 'apart' | SimpleCommand;

/**
 * Runs the scripts of the next entry one after the other in a single trial, so that each sees the writes of those before
 * it. The result is a proposal: the replicas check it (SCRIPT-1).
 */
export class EntryDraft {
  readonly #data: StateData;
  readonly #sessions: Sessions;
  readonly #range: Range;
  readonly #runner: ScriptRunner | undefined;
  readonly #entry: NextEntry;
  /** The writes of the other operations of this entry, which the trial does not contain. */
  readonly #unapplied = new WrittenKeys();
  /** The place of the last script that wrote each key. */
  readonly #writers = new Map<Key, number>();
  #place = 0;
  #operations = 0;
  #bytes = 0;
  #isClosed = false;

  constructor(data: StateData, sessions: Sessions, range: Range, runner: ScriptRunner | undefined, entry: NextEntry) {
    this.#data = data;
    this.#sessions = sessions;
    this.#range = range;
    this.#runner = runner;
    this.#entry = entry;
  }

  draft(): DraftedEntry {
    this.#data.elements.presort();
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

  #loggedFor(session: string, { sequence, command: bytes }: Operation): Bytes | undefined {
    const parsed = parse(command, bytes);
    if (!parsed.ok) return bytes;
    if (parsed.value.kind !== 'script') {
      this.#unapplied.add(parsed.value);
      return bytes;
    }

    // The replicas repeat the result of an operation that they have executed.
    const isRepeated = this.#sessions.get(session)?.results.has(sequence) === true;
    const effects = isRepeated ? this.#effectsOf(parsed.value) : this.#run(parsed.value);
    const logged = effects && this.#encoded(effects);
    this.#isClosed ||= logged === undefined || this.#runner?.shouldYield === true;
    this.#place++;
    return logged;
  }

  /** Large effects get an entry of their own with nothing in flight, so that a new leader can receive the log's end. */
  #encoded(effects: ScriptEffects): Bytes | undefined {
    const bytes = encode(command, effects);
    this.#bytes += bytes.length;
    this.#isClosed ||= this.#bytes > effectsBytesMax;
    if (bytes.length > commandBytesMax)
      return encode(command, { ...effects, checks: [], commands: [], result: undefined, stop: 'tooLarge' });

    const isAlone = this.#operations === 0 && this.#entry.inFlight.length === 0;
    return bytes.length <= effectsBytesMax || isAlone ? bytes : undefined;
  }

  /** Every field is named, because this runs for each script and spreading costs ten times as much. */
  #effectsOf(request: ScriptRequest, checks: Checks = [], commands: Commands = [], result?: Bytes): ScriptEffects {
    const at = request.keys[0] ?? '';
    return { kind: 'scriptEffects', at, place: this.#place, checks, commands, result, stop: 'none' };
  }

  /** Undefined if the script must wait for a later entry. */
  #run(request: ScriptRequest): ScriptEffects | undefined {
    if (this.#runner === undefined) return this.#effectsOf(request);
    if (!coversKeys(request, this.#range)) return { ...this.#effectsOf(request), stop: 'apart' };
    if (request.keys.some((key) => this.#isAwaited((keys) => keys.has(key)))) return undefined;

    const checks = new Map<Key, number>();
    const commands: SimpleCommand[] = [];
    const execute = (one: SimpleCommand): SimpleAnswer => this.#execute(one, checks, commands);
    this.#data.beginOperation();

    const end = runUntilStop<Stop>(this.#runner, request, { nowMs: this.#data.timeMs, execute });
    const hasEnded = end !== undefined && !(end instanceof ScriptStop) && !this.#data.isDamaged;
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
    const obstacle = obstacleOf(this.#data, this.#range, one);
    if (obstacle !== undefined) throw new ScriptStop<Stop>(obstacle === movedResult ? 'apart' : one);

    const footprint = footprintOf(one);
    if (this.#isAwaited((keys) => keys.meets(footprint))) throw new ScriptStop<Stop>('wait');

    for (const keys of [footprint.reads, footprint.writes]) {
      for (const key of keys) {
        if (checks.has(key)) continue;
        const writer = this.#writers.get(key);
        checks.set(key, writer === undefined ? versionOf(this.#data, key) : versionOfPlace(writer));
      }
    }

    if (!isRead(one)) commands.push(one);
    return executeInScript(this.#data, one);
  }

  #isAwaited(isAffected: (keys: WrittenKeys) => boolean): boolean {
    return isAffected(this.#unapplied) || this.#entry.inFlight.some(isAffected);
  }
}
