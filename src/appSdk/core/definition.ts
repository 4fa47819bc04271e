import type { Attributes, ValueOf } from '../../component/index.ts';
import { attributesMax, durationMsMax, everyMsMin, outputLengthMax, samplesMax } from './limits.ts';
import { isOutput, namePattern, type Output } from './records.ts';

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

type Check = readonly [isValid: (value: unknown) => boolean, expected: string];

const isFunction = (value: unknown): boolean => typeof value === 'function';
const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;
const optional = ([isValid, expected]: Check): Check => [(value) => value === undefined || isValid(value), expected];
const between = (min: number, max: number): Check => [
  (value) => Number.isInteger(value) && (value as number) >= min && (value as number) <= max,
  `a whole number from ${min} to ${max}`,
];

const aFunction: Check = [isFunction, 'a function'];
const anOutput: Check = [isOutput, `a finite number, or a string of up to ${outputLengthMax} characters`];
const anAttribute: Check = [
  (value) => isObject(value) && isObject(value['type']) && isFunction(value['type']['accept']),
  'the result of attribute(type, initial)',
];
const fields: Readonly<Record<string, Check>> = {
  everyMs: between(everyMsMin, durationMsMax),
  attributes: optional([
    (value) => isObject(value) && Object.keys(value).length <= attributesMax,
    `an object with up to ${attributesMax} attributes`,
  ]),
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

export const nameAdvice = 'up to 64 letters, digits, dots, dashes and underscores';

/** Returns a sentence that names the first invalid field of a definition; undefined if all are valid. */
export function problemOfDefinition(definition: unknown): string | undefined {
  if (!isObject(definition)) return 'the definition must be an object';

  const problem = problemIn(definition, fields, '');
  if (problem !== undefined) return problem;

  const { damping = {}, attributes = {} } = definition as Record<string, Record<string, unknown> | undefined>;
  const names = Object.keys(attributes);
  const invalid = names.find((name) => !namePattern.test(name));
  if (invalid !== undefined) return `the name of attributes.${invalid} must have ${nameAdvice}`;

  const attributeFields = Object.fromEntries(names.map((name) => [name, anAttribute]));
  return problemIn(damping, dampingFields, 'damping.') ?? problemIn(attributes, attributeFields, 'attributes.');
}

function problemIn(given: Record<string, unknown>, checks: Readonly<Record<string, Check>>, path: string) {
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(checks, name));
  if (unknown !== undefined) return `${path}${unknown} is not a field. Use ${Object.keys(checks).join(', ')}`;
  const [name, check] = Object.entries(checks).find(([one, [isValid]]) => !isValid(given[one])) ?? [];
  return check && `${path}${name} must be ${check[1]}, not ${shown(given[name!])}`;
}

/** A value as a message names it. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, outputLengthMax));
  if (isFunction(value)) return 'a function';
  return !isObject(value) ? String(value) : isFunction(value['then']) ? 'a promise' : 'an object';
}
