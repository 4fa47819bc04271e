import type { Attributes, ValueOf } from '../../../foundation/component/index.ts';
import {
  aFunction,
  between,
  type Check,
  isObject,
  optional,
  problemIn,
  problemOfAttributes,
  someAttributes,
} from './fieldChecks.ts';
import { durationMsMax, everyMsMin, outputLengthMax, samplesMax } from './limits.ts';
import { isOutput, type Output } from './records.ts';

/** Delays the changes that `decide` asks for. A change to `safe` is never delayed. */
export interface Damping {
  /** Measurements in a row that must ask for the change; for numbers, in the same direction. Default: 1. */
  readonly samples?: number;
  /** Least time after a change. Default: 0. */
  readonly cooldownMs?: number;
  /**
   * A change that undoes the last one within this time doubles the cooldown, up to four times. The third in an hour is
   * not made, and the loop only advises for an hour. Default: 0.
   */
  readonly reversalMs?: number;
}

/** Collects the writes of an action. Keys are strings, and values are JSON. */
export interface LoopWrites {
  put(key: string, value: unknown): void;
  delete(key: string): void;
  increment(key: string, by?: number): void;
  /** Sets an attribute of a loop of this application, as in `set('north/@dry', 25)`. */
  set(path: string, value: unknown): void;
}

/** The values of a loop's attributes. */
export type Settings<A> = { readonly [K in keyof A]: ValueOf<A[K]> };

/** The parts of a loop that have no side effects, so that they run unchanged in a simulation. */
export interface LoopRules<M = unknown, O extends Output = Output, A extends Attributes = Attributes> {
  /** Time between two measurements: at least 1,000. */
  readonly everyMs: number;
  /** Values that other loops can change while this one runs. */
  readonly attributes?: A;
  /** The output before the first decision. */
  readonly initial: O;
  /** The output while the loop is held, fails or only advises. Without it the output stays. */
  readonly safe?: NoInfer<O>;
  readonly damping?: Damping;
  /** Returns the wanted output. It must not have side effects. */
  decide(measurement: M, output: O, settings: Settings<A>): NoInfer<O>;
  /** Called for each new output. Its writes are committed with the decision, or not at all. It must not be async. */
  act(output: O, context: { readonly tx: LoopWrites; readonly name: string; readonly token: number }): void;
}

const anOutput: Check = [isOutput, `a finite number, or a string of up to ${outputLengthMax} characters`];
const fields: Readonly<Record<string, Check>> = {
  everyMs: between(everyMsMin, durationMsMax),
  attributes: optional(someAttributes),
  initial: anOutput,
  safe: optional(anOutput),
  damping: optional([isObject, 'an object']),
  measure: aFunction,
  decide: aFunction,
  act: aFunction,
  effect: optional(aFunction),
};
const dampingFields: Readonly<Record<string, Check>> = {
  samples: optional(between(1, samplesMax)),
  cooldownMs: optional(between(0, durationMsMax)),
  reversalMs: optional(between(0, durationMsMax)),
};

/** Returns a sentence that names the first invalid field of a definition; undefined if all are valid. */
export function problemOfDefinition(definition: unknown): string | undefined {
  if (!isObject(definition)) return 'the definition must be an object';

  const problem = problemIn(definition, fields, '');
  if (problem !== undefined) return problem;

  const { damping = {}, attributes } = definition as Record<string, Record<string, unknown> | undefined>;
  return problemIn(damping, dampingFields, 'damping.') ?? problemOfAttributes(attributes);
}
