import type { Random } from '../../foundation/base/index.ts';
import type { Fault, FaultKind } from '../faults/fault.ts';
import { faultGenerators } from '../faults/faultGenerators.ts';
import type { FaultTarget } from '../faults/nemesis.ts';
import { drawFaults, type FaultWeights } from '../faults/swarm.ts';
import { clientPatienceMs, faultLastsMsMax, faultLastsMsMin } from '../limits.ts';
import type { AskStep, ChangeStep, FaultStep } from '../step.ts';
import { constant, type Distribution, uniform } from './distribution.ts';

/** The step that an action wants to take now, without a time. */
export type PlannedStep<Call> = Omit<FaultStep, 'atMs'> | Omit<AskStep<Call>, 'atMs'> | Omit<ChangeStep, 'atMs'>;

/** The information from which an action chooses its next step. */
export interface ActionContext {
  readonly victim: FaultTarget;
  readonly random: Random;
  /** How often this process has run the action before. */
  readonly count: number;
  /**
   * Whether this client can send a call. False while it waits for an answer, unless the peer that it asked has died or
   * `patienceMs` have passed.
   */
  isIdle(client: number, patienceMs: number): boolean;
}

/**
 * The behaviour that a process repeats. An action is a value that many runs share. So each run first calls it with its
 * own random generator, and gets the function that draws the steps. That function returns 'not now' if no step is
 * possible or allowed.
 */
export type Action<Call> = (random: Random) => (actionContext: ActionContext) => PlannedStep<Call> | 'not now';

const anyTime = uniform(faultLastsMsMin, faultLastsMsMax);

/**
 * A client sends a call to a running peer. `call` draws the call; `count` is the number of earlier repetitions, so that
 * values can differ. Each of the `clients` (default: 1) waits for its answer before it sends the next call, but not
 * longer than `patienceMs`.
 */
export function asks<Call>(
  call: (random: Random, count: number) => Call,
  { clients = 1, patienceMs = clientPatienceMs }: { readonly clients?: number; readonly patienceMs?: number } = {},
): Action<Call> {
  const all = Array.from({ length: clients }, (_, i) => i + 1);
  return () =>
    ({ victim: faultTarget, random, count, isIdle }) => {
      const running = faultTarget.hosts.filter((host) => host.isRunning);
      const idle = all.filter((client) => isIdle(client, patienceMs));
      if (running.length === 0 || idle.length === 0) return 'not now';
      return { kind: 'ask', client: random.pick(idle), call: call(random, count), via: random.pick(running).name };
    };
}

/** A fault of this kind. The seed draws its details. The fault is undone after `lastsMs`. */
export function fault(kind: FaultKind, lastsMs: Distribution = anyTime): Action<never> {
  return () => (actionContext) => injectFault(actionContext, kind, lastsMs);
}

/**
 * One of several faults, drawn by weight. Each seed leaves out some kinds completely (swarm testing, Groce and others
 * 2012), because a fault that happens all the time hides bugs that only show without it.
 */
export function anyFault(weights: FaultWeights, lastsMs: Distribution = anyTime): Action<never> {
  return (random) => {
    const draw = drawFaults(weights, random);
    return (actionContext) => injectFault(actionContext, draw(actionContext.random), lastsMs);
  };
}

/** A new peer joins, with an empty disk. */
export function join(): Action<never> {
  return fault('join', constant(0));
}

/** A peer leaves for good. */
export function leave(): Action<never> {
  return fault('leave', constant(0));
}

/** A peer loses power and starts again after a time. */
export function crash(lastsMs?: Distribution): Action<never> {
  return fault('crash', lastsMs);
}

/** A peer restarts at once, with its disk or with an empty one. */
export function restart(disk: 'kept' | 'lost' = 'kept'): Action<never> {
  if (disk === 'lost') return fault('wipe', constant(0));
  return ruled(({ kind, peer }) => ({ kind, peer, backMs: 0 }));
}

/** A peer stalls for a time and then handles everything that arrived meanwhile. */
export function pause(lastsMs?: Distribution): Action<never> {
  return fault('stall', lastsMs);
}

/** Some peers cannot reach the others for a time. */
export function partition(lastsMs?: Distribution): Action<never> {
  return fault('partition', lastsMs);
}

/** All links between peers work again. */
export function heal(): Action<never> {
  return fault('heal', constant(0));
}

/** A running peer is changed by the function of that name in the trial's `changes`. */
export function reconfigure(change: string): Action<never> {
  return () =>
    ({ victim: faultTarget, random }) => {
      const running = faultTarget.hosts.filter((host) => host.isRunning);
      return running.length === 0 ? 'not now' : { kind: 'change', change, peer: random.pick(running).name };
    };
}

/** A crash with a restart soon after, with details changed by `rule`. */
function ruled(rule: (fault: Extract<Fault, { kind: 'flicker' }>) => Fault): Action<never> {
  return () => (actionContext) => {
    const drawn = faultGenerators.flicker(actionContext.victim, actionContext.random);
    if (drawn === 'not now' || drawn.kind !== 'flicker') return 'not now';
    return { kind: 'fault', lastsMs: 0, fault: rule(drawn) };
  };
}

function injectFault(
  { victim: faultTarget, random }: ActionContext,
  kind: FaultKind,
  lastsMs: Distribution,
): PlannedStep<never> | 'not now' {
  const drawn = faultGenerators[kind](faultTarget, random);
  if (drawn === 'not now') return drawn;
  return { kind: 'fault', lastsMs: Math.max(0, Math.round(lastsMs(random))), fault: drawn };
}
