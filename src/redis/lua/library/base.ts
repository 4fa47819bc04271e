import { numeralBytesMax, valuesMax } from '../limits.ts';
import { isSpace } from '../runtime/numbers.ts';
import { call, checkWritable, index, isRawEqual, metamethod, metatableOf, rawSet } from '../runtime/operators.ts';
import { allocate, allocateString, caller, charge, fail, LuaError, nativeSite, perRun, run } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import {
  all,
  first,
  isTrue,
  jsonNull,
  none,
  type Results,
  toNumber,
  toText,
  typeName,
  untilZero,
  type Value,
} from '../runtime/values.ts';
import { type Arguments, anyAt, failOnArgument, intAt, type Library, tableAt, textAt } from './arguments.ts';

/** The cost of throwing and catching an exception. */
const catchSteps = 1000;

const newAddresses = (): Map<Value, number> => new Map();

/** Converts like `tostring`. Addresses are numbered in the order of first use, so they are repeatable. */
export function display(value: Value): Value {
  const handler = metamethod(value, '__tostring');
  if (handler !== undefined) return first(call(nativeSite, handler, value));

  allocate(32);
  if (value === undefined) return 'nil';
  if (value === jsonNull) return 'userdata: (nil)';
  if (typeof value !== 'object' && typeof value !== 'function') return toText(value) ?? String(value);

  const addresses = perRun(newAddresses);
  if (!addresses.has(value)) addresses.set(value, addresses.size + 1);
  return `${typeName(value)}: 0x${(addresses.get(value)! * 64).toString(16).padStart(12, '0')}`;
}

/** Calls a function and returns its Lua error, if any. Limits and exceptions of the host pass through. */
export function protectedCall(callee: Value, args: Arguments): Results | LuaError {
  const { depth } = run;
  try {
    return call(nativeSite, callee, ...args);
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    charge(catchSteps + 100 * (run.depth - depth));
    run.depth = depth;
    return error;
  }
}

function succeeded(results: Results): Results {
  const values = all(results);
  charge(values.length);
  return [true, ...values];
}

function pcall(...args: Value[]): Results {
  const outcome = protectedCall(anyAt(args, 0), args.slice(1));
  if (!(outcome instanceof LuaError)) return succeeded(outcome);
  // Redis turns its error tables back into strings, which scripts for older versions expect.
  const text = outcome.value instanceof Table ? index(outcome.value, 'err', nativeSite) : undefined;
  return [false, toText(text) === undefined ? outcome.value : text];
}

function xpcall(...args: Value[]): Results {
  const handler = anyAt(args, 1);
  const outcome = protectedCall(args[0], none);
  if (!(outcome instanceof LuaError)) return succeeded(outcome);
  const handled = typeof handler === 'function' ? protectedCall(handler, [outcome.value]) : outcome;
  return [false, handled instanceof LuaError ? 'error in error handling' : first(handled)];
}

function error(...args: Value[]): never {
  const level = intAt(args, 1, 1);
  const text = toText(args[0]);
  if (text === undefined || level <= 0) throw new LuaError(args[0], caller());
  const site = run.sites[run.depth - level] ?? nativeSite;
  allocateString(text.length);
  throw new LuaError((level > 1 && site.isTailCall ? '' : site.where) + text, caller());
}

function tonumber(...args: Value[]): Value {
  const base = intAt(args, 1, 10);
  if (base === 10) return toNumber(anyAt(args, 0));

  const text = untilZero(textAt(args, 0).slice(0, numeralBytesMax + 1));
  if (base < 2 || base > 36) failOnArgument(1, 'base out of range');
  if (text.length > numeralBytesMax) return undefined;

  charge(100 + text.length);
  let at = 0;
  while (isSpace(text.charCodeAt(at))) at++;

  const isNegative = text[at] === '-';
  if (isNegative || text[at] === '+') at++;
  if (base === 16 && /^0x[\da-f]/i.test(text.slice(at, at + 3))) at += 2;

  const start = at;
  let value = 0n;
  for (; Number.parseInt(text.charAt(at), 36) < base; at++) {
    charge(20);
    if (value < 2n ** 64n) value = value * BigInt(base) + BigInt(Number.parseInt(text[at]!, 36));
  }

  if (at === start) return undefined;

  while (isSpace(text.charCodeAt(at))) at++;
  if (at < text.length) return undefined;
  return value >= 2n ** 64n ? 2 ** 64 : Number(BigInt.asUintN(64, isNegative ? -value : value));
}

function next(...args: Value[]): Results {
  const table = tableAt(args, 0);
  const from = table.positionAfter(args[1]);
  if (from < 0) fail("invalid key to 'next'", nativeSite);
  const at = table.seek(from);
  return at < 0 ? undefined : [table.keyAt(at), table.valueAt(at)];
}

function nextItem(...args: Value[]): Results {
  const at = intAt(args, 1) + 1;
  const value = tableAt(args, 0).get(at);
  return value === undefined ? none : [at, value];
}

function select(...args: Value[]): Results {
  if (typeof args[0] === 'string' && args[0][0] === '#') return args.length - 1;
  const given = intAt(args, 0);
  const from = given < 0 ? args.length + given : given;
  return from < 1 ? failOnArgument(0, 'index out of range') : args.slice(from);
}

function unpack(...args: Value[]): Results {
  const table = tableAt(args, 0);
  const from = intAt(args, 1, 1);
  const to = intAt(args, 2, table.length());
  if (to - from + 1 + args.length > valuesMax) fail('too many results to unpack');

  const values: Value[] = [];
  for (let at = from; at <= to; at++) values.push(table.get(at));
  charge(2 * values.length);
  return values;
}

function setmetatable(...args: Value[]): Value {
  const table = tableAt(args, 0);
  const metatable = args[1];
  if (args.length < 2 || !(metatable === undefined || metatable instanceof Table)) {
    failOnArgument(1, 'nil or table expected');
  }

  if (metamethod(table, '__metatable') !== undefined) fail('cannot change a protected metatable');
  checkWritable(table, nativeSite);
  table.metatable = metatable;
  return table;
}

function collectgarbage(...args: Value[]): Value {
  const option = textAt(args, 0, 'collect');
  if (option === 'count') return run.bytes / 1024;
  if (option === 'step') return true;
  if (option === 'setpause' || option === 'setstepmul') return 200;
  return ['collect', 'stop', 'restart'].includes(option) ? 0 : failOnArgument(0, `invalid option '${option}'`);
}

export const baseLibrary: Library = {
  assert: (...args) => (isTrue(anyAt(args, 0)) ? args : fail(untilZero(textAt(args, 1, 'assertion failed!')))),
  collectgarbage,
  error,
  gcinfo: () => run.bytes >> 10,
  getmetatable: (...args) => metamethod(anyAt(args, 0), '__metatable') ?? metatableOf(args[0]),
  ipairs: (...args) => [nextItem, tableAt(args, 0), 0],
  next,
  pairs: (...args) => [next, tableAt(args, 0), undefined],
  pcall,
  rawequal: (...args) => isRawEqual(anyAt(args, 0), anyAt(args, 1)),
  rawget: (...args) => tableAt(args, 0).get(anyAt(args, 1)),
  rawset: (...args) => rawSet(tableAt(args, 0), anyAt(args, 1), anyAt(args, 2), nativeSite),
  select,
  setmetatable,
  tonumber,
  tostring: (...args) => display(anyAt(args, 0)),
  type: (...args) => typeName(anyAt(args, 0)),
  unpack,
  xpcall,
};
