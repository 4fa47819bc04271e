/** Checks of the arguments of library functions, with Lua's messages. Positions count from 0. */
import { toLong } from '../runtime/numbers.ts';
import { caller, fail } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import { type LuaFunction, toNumber, toText, typeName, type Value } from '../runtime/values.ts';

export type Arguments = readonly Value[];
export type Library = Readonly<Record<string, LuaFunction>>;

export function failOnArgument(at: number, problem: string): never {
  const callee = caller().left;
  const name = callee === '' ? "'?'" : callee.slice(callee.indexOf(' ') + 1);
  const isMethod = callee.startsWith('method');
  if (isMethod && at === 0) fail(`calling ${name} on bad self (${problem})`);
  fail(`bad argument #${isMethod ? at : at + 1} to ${name} (${problem})`);
}

export function failOnType(args: Arguments, at: number, expected: string): never {
  failOnArgument(at, `${expected} expected, got ${at < args.length ? typeName(args[at]) : 'no value'}`);
}

export function anyAt(args: Arguments, at: number): Value {
  return at < args.length ? args[at] : failOnArgument(at, 'value expected');
}

export function tableAt(args: Arguments, at: number): Table {
  const value = args[at];
  return value instanceof Table ? value : failOnType(args, at, 'table');
}

export function functionAt(args: Arguments, at: number): LuaFunction {
  const value = args[at];
  return typeof value === 'function' ? value : failOnType(args, at, 'function');
}

export function textAt(args: Arguments, at: number, fallback?: string): string {
  return (args[at] === undefined ? fallback : toText(args[at])) ?? failOnType(args, at, 'string');
}

export function numberAt(args: Arguments, at: number, fallback?: number): number {
  return (args[at] === undefined ? fallback : toNumber(args[at])) ?? failOnType(args, at, 'number');
}

/** Returns an argument as a C integer of 64 bits. */
export function longAt(args: Arguments, at: number, fallback?: number): number {
  return toLong(numberAt(args, at, fallback));
}

/** Returns an argument as a C integer of 32 bits. */
export function intAt(args: Arguments, at: number, fallback?: number): number {
  return longAt(args, at, fallback) | 0;
}
