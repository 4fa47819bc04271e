import { assert, failure, type Result, success } from '../base/index.ts';

/** The type of an attribute's values: it checks offered values and explains refusals. */
export interface ValueType<T> {
  /** Describes the values, as in `a whole number from 1 to 64`. */
  readonly name: string;
  /** Returns the value if it has this type, otherwise a sentence that says why not. */
  readonly accept: (value: unknown) => Result<T, string>;
}

/** Declares a value type by a predicate: `valueType('an even number', (v): v is number => Number(v) % 2 === 0)`. */
export function valueType<T>(name: string, isOne: (value: unknown) => value is T): ValueType<T> {
  return { name, accept: (value) => (isOne(value) ? success(value) : failure(`${shown(value)} is not ${name}`)) };
}

/** The minimum and maximum, both inclusive. An omitted bound means no limit. */
export interface Bounds {
  readonly min?: number;
  readonly max?: number;
}

/** Whole numbers within inclusive bounds. */
export function wholeNumber(bounds: Bounds = {}): ValueType<number> {
  return numbers('a whole number', bounds, Number.isSafeInteger);
}

/** Finite numbers within inclusive bounds. */
export function realNumber(bounds: Bounds = {}): ValueType<number> {
  return numbers('a number', bounds, Number.isFinite);
}

function numbers(name: string, { min, max }: Bounds, isOne: (value: unknown) => boolean): ValueType<number> {
  return valueType(
    `${name}${boundsText({ min, max })}`,
    (value): value is number =>
      isOne(value) && (value as number) >= (min ?? -Infinity) && (value as number) <= (max ?? Infinity),
  );
}

function boundsText({ min, max }: { readonly min: number | undefined; readonly max: number | undefined }): string {
  if (min === undefined) return max === undefined ? '' : ` up to ${max}`;
  return max === undefined ? ` of at least ${min}` : ` from ${min} to ${max}`;
}

/** True or false. */
export const truth: ValueType<boolean> = valueType('true or false', (value) => typeof value === 'boolean');

/** Texts of at most `charactersMax` characters. */
export function shortText(charactersMax: number): ValueType<string> {
  return valueType(
    `a text of at most ${charactersMax} characters`,
    (value): value is string => typeof value === 'string' && value.length <= charactersMax,
  );
}

/** One of the given words. */
export function oneOf<const W extends string>(...words: readonly W[]): ValueType<W> {
  assert(words.length > 0, 'oneOf needs at least one word');
  return valueType(`one of ${words.join(', ')}`, (value): value is W => words.includes(value as W));
}

/** Formats a value for a message, shortened if necessary. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return `'${value.length > 40 ? `${value.slice(0, 40)}...` : value}'`;
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
}
