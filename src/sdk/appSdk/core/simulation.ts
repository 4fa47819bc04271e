import { bytesOfKey, failure, Random, type Result, success, textOfBytes } from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import type { LoopRules } from './definition.ts';
import { initialState, LoopPasses, textOfThrown } from './loopPass.ts';
import { attributeKey, jsonIn, type LoopDecision } from './records.ts';

/** The world of a simulation, as its model sees it. */
export interface ModelContext {
  /** Virtual time since the start. */
  readonly atMs: number;
  /** The keys and values that the loops have written. */
  readonly values: ReadonlyMap<string, unknown>;
  /** Returns a number in [0, 1) that depends only on the seed. */
  readonly random: () => number;
}

/** A simulation of loops against a model of what they control. */
export interface LoopSimulation {
  /** The loops by their names. */
  readonly loops: Readonly<Record<string, LoopRules>>;
  readonly durationMs: number;
  /** Default: 1. */
  readonly seed?: number;
  /** Lets time pass in the model. It is called before the measurements of each moment. */
  readonly advance?: (elapsedMs: number, context: ModelContext) => void;
  /** Stands in for the `measure` of the loop with this name. It may throw. */
  readonly measure: (name: string, context: ModelContext) => unknown;
}

/** Runs loops in virtual time, with the damping and the fallbacks of a real instance. Returns all their decisions. */
export function simulateLoops({ loops, durationMs, seed = 1, advance, measure }: LoopSimulation): LoopDecision[] {
  const source = new Random(seed);
  const values = new Map<string, unknown>();
  const random = () => source.fraction();
  const running = Object.entries(loops).map(([name, rules]) => {
    return { name, rules, passes: new LoopPasses(name, rules), state: initialState(rules), decisions: 0, dueMs: 0 };
  });

  const decisions: LoopDecision[] = [];
  for (let beforeMs = 0, atMs = 0; atMs < durationMs;) {
    const context = { atMs, values, random };
    advance?.(atMs - beforeMs, context);
    for (const loop of running) {
      if (loop.dueMs > atMs) continue;

      loop.dueMs += loop.rules.everyMs;
      const attribute = (name: string): unknown => values.get(attributeKey(`${loop.name}/@${name}`));
      const measured = measurementOf(() => measure(loop.name, context));
      const step = loop.passes.next({
        nowMs: atMs,
        token: 1,
        state: loop.state,
        decisions: loop.decisions,
        measured,
        attribute,
      });
      if (step === undefined) continue;

      loop.state = step.state;
      loop.decisions++;
      decisions.push({ ...step.decision, by: 'simulation' });
      for (const write of step.writes) apply(values, write);
    }

    beforeMs = atMs;
    atMs = Math.min(...running.map(({ dueMs }) => dueMs));
  }

  return decisions;
}

function measurementOf(measure: () => unknown): Result<unknown, string> {
  try {
    return success(measure());
  } catch (thrown) {
    return failure(`measure failed: ${textOfThrown(thrown)}`);
  }
}

function apply(values: Map<string, unknown>, write: SimpleCommand): void {
  const textOf = (key: string): string => textOfBytes(bytesOfKey(key));
  if (write.kind === 'put') values.set(textOf(write.key), jsonIn(write.value));
  if (write.kind === 'delete') values.delete(textOf(write.keys[0]!));
  if (write.kind === 'increment')
    values.set(textOf(write.key), Number(values.get(textOf(write.key)) ?? 0) + Number(write.by));
}
