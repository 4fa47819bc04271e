import { type Bytes, encode, type Infer, type Key } from '../../../foundation/base/index.ts';
import { command, footprintOf, type Operation, operationGroup } from '../../command/index.ts';
import type { ScriptCell } from './cellStore.ts';
import type { ChangeBuilder } from './changeBuilder.ts';
import { EffectsEncoder } from './effectsEncoder.ts';
import type { DraftedEntry } from './entryDraft.ts';
import type { KeptTrial } from './keptTrials.ts';
import { type ScriptEffects, versionOfPlace } from './scriptEffects.ts';
import type { ScriptRequest } from './scriptRunner.ts';
import type { ScriptTrial } from './scriptTrial.ts';
import type { WrittenKeys } from './writtenKeys.ts';

/** An operation that the next entry takes. */
export interface DraftedOperation {
  readonly operation: Operation;
  /** The replicas are expected to execute it. */
  readonly isDue: boolean;
  /** Only for a script. */
  readonly request?: ScriptRequest | undefined;
  readonly run?: ScriptTrial;
  /** It names keys of another cell. */
  readonly isApart?: boolean;
  readonly isAlone?: boolean;
  /** It has seen the writes of a kept trial. */
  readonly isStacked?: boolean;
}

export interface DraftedGroup {
  readonly bytes: Bytes;
  /** Undefined if it cannot be decoded. */
  readonly group: Infer<typeof operationGroup> | undefined;
  /** Its first operations. */
  readonly taken: readonly DraftedOperation[];
}

type Checks = ScriptEffects['checks'];
type Commands = ScriptEffects['commands'];

/** Makes the groups of an entry from the operations of its draft. */
export class EntryEncoder {
  readonly #builder: ChangeBuilder;
  readonly #written: WrittenKeys;
  readonly #effects: EffectsEncoder;
  /** The place of the last script that wrote each key. */
  readonly #writers = new Map<Key, number>();
  #place = 0;

  constructor(cell: ScriptCell, builder: ChangeBuilder, written: WrittenKeys) {
    this.#builder = builder;
    this.#written = written;
    this.#effects = new EffectsEncoder(cell);
  }

  /** The operation of a script has no result of its own, so it is sent again if the change is outdated. */
  withChange(groups: readonly DraftedGroup[], kept: KeptTrial): DraftedEntry {
    const entry = this.#encode(groups, (drafted, request) => {
      const isInChange = drafted.isDue && !drafted.run!.isAborted;
      // Those of the change must keep their places, so an outcome that does not fit is left out too.
      const outcome = isInChange || this.#effects.isFull ? undefined : this.#outcomeOf(drafted, request);
      return (outcome && this.#effects.encode(outcome, false)) ?? encode(command, this.#effectsOf(request));
    });

    this.#written.addChange(kept.change, kept);
    this.#written.operationCount -= kept.change.scripts.length;
    return { ...entry, change: kept.encoded };
  }

  /** The entry ends before a script whose effects do not fit, or whose checks would name versions of a kept trial. */
  withCommands(groups: readonly DraftedGroup[]): DraftedEntry {
    const encodeScript = (drafted: DraftedOperation, request: ScriptRequest): Bytes | undefined =>
      drafted.isStacked ? undefined : this.#effects.encode(this.#outcomeOf(drafted, request), drafted.isAlone ?? false);

    return this.#encode(groups, encodeScript, () => this.#effects.isFull);
  }

  #encode(
    drafted: readonly DraftedGroup[],
    encodeScript: (drafted: DraftedOperation, request: ScriptRequest) => Bytes | undefined,
    isFull = (): boolean => false,
  ): DraftedEntry {
    const groups: Bytes[] = [];
    let rest: Bytes | undefined;
    let isClosed = false;

    for (const { bytes, group, taken } of drafted) {
      const operations: Operation[] = [];
      for (const one of taken) {
        const { operation, request } = one;
        isClosed ||= isFull();

        const logged: Bytes | undefined = isClosed
          ? undefined
          : request === undefined
            ? operation.command
            : encodeScript(one, request);
        isClosed ||= logged === undefined;
        if (logged !== undefined)
          operations.push({ sequence: operation.sequence, after: operation.after, command: logged });
        else if (one.isDue) this.#written.removeOperation(group!.session, operation.sequence);
        this.#place++;
      }

      const left = group?.operations.slice(operations.length) ?? [];
      if (operations.length === 0 && (isClosed || left.length > 0)) continue;

      groups.push(group === undefined ? bytes : encode(operationGroup, { ...group, operations }));
      if (left.length > 0) rest = encode(operationGroup, { ...group!, operations: left });
      this.#written.operationCount += operations.length;
    }

    return { groups, rest, change: undefined, written: this.#written };
  }

  #outcomeOf({ run, isApart }: DraftedOperation, request: ScriptRequest): ScriptEffects {
    if (run?.result !== undefined && !run.isAborted)
      return this.#effectsOf(request, this.#checksOf(run), run.commands, run.result);

    const none = this.#effectsOf(request, [], [], run?.result);
    if (isApart || run?.stop === 'apart') return { ...none, stop: 'apart' };

    // A command that met a lock meets it in the log too. Then the script is sent again when the lock has ended.
    return typeof run?.stop === 'object' ? { ...none, commands: [run.stop] } : none;
  }

  #checksOf({ touched, commands }: ScriptTrial): Checks {
    const checks: Checks[number][] = [];
    for (const index of touched) {
      const key = this.#builder.keyAt(index);
      const writer = this.#writers.get(key);
      checks.push({ key, version: writer === undefined ? this.#builder.versionAt(index) : versionOfPlace(writer) });
    }

    for (const one of commands) for (const key of footprintOf(one).writes) this.#writers.set(key, this.#place);
    return checks;
  }

  /** Every field is named, because this runs for each script and spreading costs ten times as much. */
  #effectsOf(request: ScriptRequest, checks: Checks = [], commands: Commands = [], result?: Bytes): ScriptEffects {
    const at = request.keys[0] ?? '';
    return { kind: 'scriptEffects', at, place: this.#place, checks, commands, result, stop: 'none' };
  }
}
