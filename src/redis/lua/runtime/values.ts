import { formatNumber, parseNumber } from './numbers.ts';
import { Table } from './table.ts';

/** The only userdata: `cjson.null`. */
export const jsonNull: unique symbol = Symbol('null');

/** A Lua value. `undefined` is nil, and strings are byte strings. */
export type Value = undefined | boolean | number | string | Table | LuaFunction | typeof jsonNull;
/** One value, or an array of any number of values. An array is never a value itself. */
export type Results = Value | readonly Value[];
export type LuaFunction = (...args: Value[]) => Results;

export const none: readonly Value[] = [];

export function first(results: Results): Value {
  return Array.isArray(results) ? results[0] : (results as Value);
}

export function all(results: Results): readonly Value[] {
  return Array.isArray(results) ? results : [results as Value];
}

export function isTrue(value: Value): boolean {
  return value !== undefined && value !== false;
}

export function typeName(value: Value): string {
  if (value === undefined) return 'nil';
  if (value instanceof Table) return 'table';
  return value === jsonNull ? 'userdata' : typeof value;
}

export function toNumber(value: Value): number | undefined {
  if (typeof value === 'number') return value;
  return typeof value === 'string' ? parseNumber(value) : undefined;
}

export function toText(value: Value): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? formatNumber(value) : undefined;
}

/** Returns the text before the first zero byte, which is all that C code sees of it. */
export function untilZero(text: string): string {
  const end = text.indexOf('\0');
  return end < 0 ? text : text.slice(0, end);
}
