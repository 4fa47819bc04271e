import type { Bytes } from '../../../foundation/base/index.ts';
import type { CommandOf, SimpleAnswer, SimpleCommand } from '../../command/index.ts';

export type ScriptRequest = CommandOf<'script' | 'readScript'>;

/** The store as a running script sees it. */
export interface ScriptStore {
  /** Log time. It stands still during the run. */
  readonly nowMs: number;
  /** The feature level of its cells. */
  readonly level: number;
  /** Returns the time for one script, in microseconds since 1970. */
  takeMicros(): number;
  /** Returns a counter of the work of commands, in reads of one short row. */
  work(): number;
  /** Returns the memory of all changed rows, including those from before the run. */
  changedBytes(): number;
  /** Whether the run has met data that is not fetched yet, so that it will be repeated. */
  isGuessing?(): boolean;
  /** Throws if the run cannot go on here. The runner must let that exception pass. */
  execute(command: SimpleCommand): SimpleAnswer;
}

export interface ScriptResult {
  /** The content of the answer `ran`. */
  readonly result: Bytes;
  /** The script exceeded a limit, and its writes must be discarded. */
  readonly isAborted: boolean;
  /** The part of its budget that it used. */
  readonly steps: number;
}

/** Runs the programs of `script` commands. A peer has one, which its gateway implements. */
export interface ScriptRunner {
  /** A long script has just ended: the peer handles its messages before the next one. */
  readonly isPausing: boolean;
  /** Undefined if the script must be sent again: this peer lacks a source, or pauses after a long script. */
  run(request: ScriptRequest, store: ScriptStore): ScriptResult | undefined;
}

/** Ends a run. It is no `Error`, because a stack trace would cost more than most scripts. */
export class ScriptStop<Reason> {
  readonly reason: Reason;

  constructor(reason: Reason) {
    this.reason = reason;
  }
}

/** Runs a script, and returns the stop if its store throws one. */
export function runUntilStop<Reason>(
  runner: ScriptRunner,
  request: ScriptRequest,
  store: ScriptStore,
): ScriptResult | ScriptStop<Reason> | undefined {
  try {
    return runner.run(request, store);
  } catch (thrown) {
    if (thrown instanceof ScriptStop) return thrown;
    throw thrown;
  }
}
