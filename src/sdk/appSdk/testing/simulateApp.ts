import { currentPlace, real, useVirtualGlobals } from '../../virtualTime/index.ts';
import { aFunction, between, type Check, isObject, optional, problemIn, textOfThrown } from '../core/index.ts';
import type { OnError } from '../errorLog.ts';
import { defaultStartMs, faultyInstances, instancesMax, seedMax } from './limits.ts';
import type { SimulatedApp } from './simulatedApp.ts';
import { Simulation, type SimulationInit } from './simulation.ts';

/** Options of `simulateApp`. */
export interface SimulationOptions {
  /** Runs the test with the faults of each seed from 1 to this number. Default: one run without faults. */
  readonly seeds?: number;
  /** Runs it with the faults of this seed alone. */
  readonly seed?: number;
  /** Default: 3 with faults, otherwise 1. */
  readonly instances?: number;
  /** The time at which each run begins. Default: the start of 2030 in UTC. */
  readonly startAt?: Date | number;
  /** Gets the errors of handlers and listeners. Without it, an error that no caller gets fails the test. */
  readonly onError?: OnError;
}

const fields: Readonly<Record<keyof SimulationOptions, Check>> = {
  seeds: optional(between(1, seedMax)),
  seed: optional(between(0, seedMax)),
  instances: optional(between(1, instancesMax)),
  startAt: optional([
    (value) => (value instanceof Date || typeof value === 'number') && Number(new Date(value)) >= 0,
    'a date from 1970 on',
  ]),
  onError: optional(aFunction),
};

/**
 * Runs a test against a new application in memory. Inside it, clocks, timers and random numbers are virtual. Rejects
 * with the seed and the last handlers of the first run that fails.
 */
export async function simulateApp(
  test: (app: SimulatedApp) => unknown,
  options: SimulationOptions = {},
): Promise<void> {
  const problem = problemOf(test, options);
  if (problem !== undefined) throw new TypeError(`Cannot simulate: ${problem}.`);

  const { seeds, seed, startAt = defaultStartMs, onError } = options;
  const hasFaults = (seed ?? seeds) !== undefined;
  const { instances = hasFaults ? faultyInstances : 1 } = options;
  const init = { hasFaults, instances, startMs: new Date(startAt).getTime(), onError };

  const restoreGlobals = useVirtualGlobals();
  try {
    for (let next = seed ?? 1; next <= (seed ?? seeds ?? 1); next++) {
      await runOnce(test, { ...init, seed: next });
      await real.nextTurn();
    }
  } finally {
    restoreGlobals();
  }
}

async function runOnce(test: (app: SimulatedApp) => unknown, init: SimulationInit): Promise<void> {
  const simulation = new Simulation(init);

  try {
    await simulation.run(test);
  } catch (cause) {
    const { seed, hasFaults } = init;
    const reason = cause instanceof Error ? cause.message.trim() : textOfThrown(cause);
    const head = hasFaults ? `Seed ${seed} fails. The option { seed: ${seed} } repeats it.\n${reason}` : reason;

    throw new Error(`${head}\n\n${simulation.trace}`.trim(), { cause });
  }
}

function problemOf(test: unknown, options: unknown): string | undefined {
  if (typeof test !== 'function') return 'the first argument must be the test, a function';
  if (currentPlace.getStore()?.process.scheduler.isOver === false) return 'this code runs in a simulation already';

  return isObject(options) ? problemIn(options, fields, '') : 'the options must be an object';
}
