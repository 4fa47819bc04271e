import type { Bytes, Key } from '../../../foundation/base/index.ts';
import {
  type Footprint,
  footprintOf,
  isRead,
  movedResult,
  type SimpleAnswer,
  type SimpleCommand,
} from '../../command/index.ts';
import { checkedKeysMax } from '../limits.ts';
import { countsKeys } from '../transactions/lockConflicts.ts';
import { executeInScript, obstacleOf, type ScriptCell, storeOf } from './cellStore.ts';
import type { ChangeBuilder } from './changeBuilder.ts';
import { runUntilStop, type ScriptRequest, type ScriptRunner, ScriptStop } from './scriptRunner.ts';
import type { WrittenKeys } from './writtenKeys.ts';

/**
 * `wait`: an earlier operation that is not applied yet writes one of its keys, or it has too many keys to check.
 * `apart`: it needs another cell. Otherwise this command has met a lock.
 */
export type Stop = 'wait' | 'apart' | SimpleCommand;

/** The surroundings of a script in the trial of its entry. */
export interface TrialHost {
  readonly cell: ScriptCell;
  readonly builder: ChangeBuilder;
  /** The writes that come before the script, and that the trial does not contain. */
  readonly awaited: readonly WrittenKeys[];
  /** It will be applied to exactly the state that it sees. */
  readonly isAlone: boolean;
  /** Whether an earlier script has written a key, and is not applied yet. */
  hasWritten(key: Key): boolean;
}

/** One run of a script in a leader's trial. */
export class ScriptTrial {
  readonly #host: TrialHost;
  /** The indexes of its keys in the builder. */
  readonly touched = new Set<number>();
  readonly commands: SimpleCommand[] = [];
  /** False if it has more keys than `touched`. */
  isChecked = true;
  /** The content of its answer. Undefined if it was stopped, or must be sent again. */
  result: Bytes | undefined;
  isAborted = false;
  stop: Stop | undefined;
  steps = 0;

  constructor(host: TrialHost) {
    this.#host = host;
  }

  run(runner: ScriptRunner, request: ScriptRequest): void {
    const { cell } = this.#host;
    cell.data.beginOperation();

    const store = storeOf(cell, (command) => this.#execute(command));
    const end = runUntilStop<Stop>(runner, request, store);

    if (end instanceof ScriptStop) this.stop = end.reason;
    else if (end !== undefined && !cell.data.isDamaged) {
      this.result = end.result;
      this.isAborted = end.isAborted;
      this.steps = end.steps;
    }
  }

  #execute(command: SimpleCommand): SimpleAnswer {
    const { data, range } = this.#host.cell;
    const footprint = footprintOf(command);

    const obstacle = obstacleOf(data, range, command, footprint);
    if (obstacle !== undefined) throw new ScriptStop<Stop>(obstacle === movedResult ? 'apart' : command);
    if (this.#mustWait(command, footprint)) throw new ScriptStop<Stop>('wait');

    for (const key of footprint.reads) this.#touch(key);
    for (const key of footprint.writes) this.#touch(key);

    const logged = isRead(command) ? undefined : this.#withoutMissingKeys(command);
    if (logged !== undefined) this.commands.push(logged);
    return executeInScript(data, command);
  }

  #mustWait(command: SimpleCommand, footprint: Footprint): boolean {
    const { cell, awaited, hasWritten } = this.#host;
    for (const written of awaited) if (written.meets(footprint)) return true;

    // No check would tell that these have seen a trial which is reverted later.
    if (cell.trials.count > 0 && (footprint.ranges.length > 0 || countsKeys(command))) return true;

    return cell.data.waiters.mayBlock(command, hasWritten);
  }

  #touch(key: Key): void {
    const { builder, isAlone } = this.#host;
    if (this.touched.size < checkedKeysMax) this.touched.add(builder.touch(key));
    else if (isAlone) this.isChecked = false;
    else if (!this.touched.has(builder.touch(key))) throw new ScriptStop<Stop>('wait');
  }

  /** Job queues delete several keys for each job, most of which do not exist. Undefined if nothing is left to log. */
  #withoutMissingKeys(write: SimpleCommand): SimpleCommand | undefined {
    if (write.kind !== 'delete') return write;

    const keys = write.keys.filter((key) => this.#host.cell.data.find(key) !== undefined);
    return keys.length === 0 ? undefined : { kind: 'delete', keys };
  }
}
