import { assert } from '../../foundation/base/index.ts';
import type { Action } from './action.ts';
import type { Distribution } from './distribution.ts';

/** The fields of a process that start conditions need. */
export type Awaited = Pick<Process<unknown>, 'name' | 'times'>;

/** When something starts: at a given time, or with a delay after a process started or ended. */
export type StartCondition =
  | { readonly kind: 'at'; readonly ms: number }
  | { readonly kind: 'start' | 'end'; readonly of: Awaited; readonly delayMs: number };

/** A stochastic process: it repeats one action, with random intervals between. */
export interface Process<Call> {
  readonly name: string;
  readonly every: Distribution;
  /** Number of repetitions. Undefined: until the process is terminated or the schedule ends. */
  readonly times: number | undefined;
  readonly does: Action<Call>;
  readonly starts: StartCondition;
}

/** The early end of a process. */
export interface Termination {
  readonly terminates: string;
  readonly at: StartCondition;
}

/** The schedule of a trial: its processes, their early ends, and the end of the whole schedule. */
export interface Course<Call> {
  readonly processes: readonly Process<Call>[];
  readonly terminations: readonly Termination[];
  readonly terminates: StartCondition;
}

/** At a given time, in milliseconds from the beginning of the run. */
export function startAt(ms: number): StartCondition {
  return { kind: 'at', ms };
}

/** When another process starts, or `delayMs` later. */
export function startWith(of: Awaited, delayMs = 0): StartCondition {
  return { kind: 'start', of, delayMs };
}

/** When another process has finished its last repetition or was terminated, or `delayMs` later. */
export function startAfter(of: Awaited, delayMs = 0): StartCondition {
  return { kind: 'end', of, delayMs };
}

/**
 * Ends the process of that name: `terminate('churn', startAfter(load))`. A process that has not started yet never will.
 */
export function terminate(name: string, at: StartCondition): Termination {
  return { terminates: name, at };
}

/**
 * Repeats an action, with intervals drawn from `every`: `times` times, or until the process is terminated or the
 * schedule ends.
 */
export function stochastic<Call = never>(
  name: string,
  options: {
    readonly every: Distribution;
    readonly does: Action<Call>;
    readonly times?: number;
    /** Default: at once. */
    readonly starts?: StartCondition;
  },
): Process<Call> {
  const { every, does, times, starts = startAt(0) } = options;
  return { name, every, does, times, starts };
}

/**
 * Combines processes and terminations into a schedule, which ends at `terminates`. A start condition or a termination
 * can only name processes that come before it in `parts`. Throws an error otherwise, or if it waits for the end of a
 * process that has none.
 */
export function schedule<Call>(
  parts: readonly (Process<Call> | Termination)[],
  terminates: StartCondition,
): Course<Call> {
  const processes = parts.filter((part): part is Process<Call> => 'does' in part);
  const terminations = parts.filter((part): part is Termination => 'terminates' in part);
  const known = new Map<string, Awaited>();
  const ended = new Set<string>();

  const check = (startCondition: StartCondition): void => {
    if (startCondition.kind === 'at') return;

    const { name, times } = startCondition.of;
    assert(
      known.get(name) === startCondition.of,
      () => `nothing can wait for ${name}: it must come earlier in the schedule`,
    );

    const hasEnd = startCondition.kind === 'start' || times !== undefined || ended.has(name);
    assert(hasEnd, () => `${name} has no end to wait for`);
  };

  for (const part of parts) {
    if ('does' in part) {
      assert(!known.has(part.name), () => `two processes are called ${part.name}`);
      check(part.starts);
      known.set(part.name, part);
    } else {
      const { terminates: name } = part;
      assert(known.has(name), () => `${name} cannot be ended: it must come earlier in the schedule`);
      check(part.at);
      ended.add(name);
    }
  }

  check(terminates);
  return { processes, terminations, terminates };
}
