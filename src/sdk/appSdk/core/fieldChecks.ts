import { attributesMax, outputLengthMax } from './limits.ts';
import { namePattern } from './records.ts';

export const nameAdvice = 'up to 64 letters, digits, dots, dashes and underscores';

/** The check of one field of a definition. */
export type Check = readonly [isValid: (value: unknown) => boolean, expected: string];

const isFunction = (value: unknown): boolean => typeof value === 'function';
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;
export const optional = ([isValid, expected]: Check): Check => [
  (value) => value === undefined || isValid(value),
  expected,
];
export const between = (min: number, max: number): Check => [
  (value) => Number.isInteger(value) && (value as number) >= min && (value as number) <= max,
  `a whole number from ${min} to ${max}`,
];

export const aFunction: Check = [isFunction, 'a function'];
const anAttribute: Check = [
  (value) => isObject(value) && isObject(value['type']) && isFunction(value['type']['accept']),
  'the result of attribute(type, initial)',
];
export const someAttributes: Check = [
  (value) => isObject(value) && Object.keys(value).length <= attributesMax,
  `an object with up to ${attributesMax} attributes`,
];

export function problemOfAttributes(attributes: unknown = {}): string | undefined {
  const names = Object.keys(attributes as object);
  const invalid = names.find((name) => !namePattern.test(name));
  if (invalid !== undefined) return `the name of attributes.${invalid} must have ${nameAdvice}`;

  const checks = Object.fromEntries(names.map((name) => [name, anAttribute]));
  return problemIn(attributes as Record<string, unknown>, checks, 'attributes.');
}

/** Returns a sentence that names the first invalid or unknown field. */
export function problemIn(given: Record<string, unknown>, checks: Readonly<Record<string, Check>>, path: string) {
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
