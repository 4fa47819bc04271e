/** The operators of Lua, with their metamethods and error messages. Generated code calls them. */
import { callDepthMax, keptTailCallsMax, metatableLinksMax, valuesMax } from '../limits.ts';
import {
  allocate,
  allocateString,
  charge,
  checkLength,
  fail,
  flattened,
  nativeSite,
  run,
  type Site,
  tooDeep,
} from './run.ts';
import { Table } from './table.ts';
import { first, isTrue, type LuaFunction, type Results, toNumber, toText, typeName, type Value } from './values.ts';

/** The metatable of all strings. The string library sets it. */
export const strings = { metatable: undefined as Table | undefined };

/** The function and the arguments of a tail call, on their way from `tailCall` to `call`. */
const deferred: Value[] = [];
let deferredSite = nativeSite;

export function metatableOf(value: Value): Table | undefined {
  if (value instanceof Table) return value.metatable;
  return typeof value === 'string' ? strings.metatable : undefined;
}

export function metamethod(value: Value, event: string): Value {
  return metatableOf(value)?.get(event);
}

function failOnType(action: string, value: Value, name: string, site: Site): never {
  const type = `a ${typeName(value)} value`;
  fail(`attempt to ${action} ${name === '' ? type : `${name} (${type})`}`, site);
}

export function call(site: Site, callee: Value, ...args: Value[]): Results {
  if (typeof callee !== 'function') {
    const handler = metamethod(callee, '__call');
    if (typeof handler !== 'function') failOnType('call', callee, site.left, site);
    return call(site, handler, callee, ...args);
  }

  const depth = run.depth;
  if (depth >= callDepthMax || args.length > valuesMax + 255) throw tooDeep();

  charge(6 + args.length);
  run.sites[depth] = site;
  run.depth = depth + 1;

  let results = invoke(callee, args);
  while (results === deferred) {
    const [next, ...rest] = deferred.splice(0) as [LuaFunction, ...Value[]];
    charge(30 + rest.length);
    run.sites[depth] = deferredSite;
    results = next(...rest);
  }

  run.depth = depth;
  return results;
}

/** A call with a spread takes several times as long. */
function invoke(callee: LuaFunction, args: readonly Value[]): Results {
  switch (args.length) {
    case 1:
      return callee(args[0]);
    case 2:
      return callee(args[0], args[1]);
    case 3:
      return callee(args[0], args[1], args[2]);
    case 4:
      return callee(args[0], args[1], args[2], args[3]);
    default:
      return callee(...args);
  }
}

/** Returns the results of `return f(...)`. In a deep stack it leaves the call to the `call` below. */
export function tailCall(site: Site, callee: Value, ...args: Value[]): Results {
  if (run.depth < keptTailCallsMax || typeof callee !== 'function' || args.length > valuesMax) {
    return call(site, callee, ...args);
  }
  deferredSite = site;
  deferred.splice(0, deferred.length, callee, ...args);
  return deferred;
}

export function index(object: Value, key: Value, site: Site): Value {
  if (object instanceof Table) {
    const value = object.get(key);
    if (value !== undefined || object.metatable === undefined) return value;
  }
  return inheritedIndex(object, key, site);
}

function inheritedIndex(object: Value, key: Value, site: Site): Value {
  for (let link = 0, current = object; link < metatableLinksMax; link++) {
    charge(6);
    const handler = metamethod(current, '__index');
    if (current instanceof Table) {
      const value = current.get(key);
      if (value !== undefined || handler === undefined) return value;
    } else if (handler === undefined) failOnType('index', current, link === 0 ? site.left : '', site);

    if (typeof handler === 'function') return first(call(site, handler, current, key));
    current = handler;
  }
  fail('loop in gettable', site);
}

export function checkWritable(table: Table, site: Site): void {
  if (table.isReadonly) fail('Attempt to modify a readonly table', site);
}

function checkKey(key: Value, site: Site): void {
  if (key === undefined) fail('table index is nil', site);
  if (Number.isNaN(key)) fail('table index is NaN', site);
}

export function rawSet(table: Table, key: Value, value: Value, site: Site): Table {
  checkWritable(table, site);
  checkKey(key, site);
  table.set(key, value);
  return table;
}

export function setIndex(object: Value, key: Value, value: Value, site: Site): void {
  for (let link = 0, current = object; link < metatableLinksMax; link++) {
    if (!(current instanceof Table)) failOnType('index', current, link === 0 ? site.left : '', site);
    const handler = current.metatable?.get('__newindex');
    if (handler === undefined || current.get(key) !== undefined) {
      rawSet(current, key, value, site);
      return;
    }

    charge(6);
    checkWritable(current, site);
    checkKey(key, site);
    if (typeof handler === 'function') {
      call(site, handler, current, key, value);
      return;
    }

    current = handler;
  }
  fail('loop in settable', site);
}

type Operator = (a: Value, b: Value, site: Site) => Value;

function arithmetic(a: Value, b: Value, site: Site, event: string, operator: Operator): Value {
  const x = toNumber(a);
  const y = toNumber(b);
  if (x !== undefined && y !== undefined) return operator(x, y, site);

  const handler = metamethod(a, event) ?? metamethod(b, event);
  if (handler !== undefined) return first(call(site, handler, a, b));

  if (x === undefined) failOnType('perform arithmetic on', a, site.left, site);
  failOnType('perform arithmetic on', b, site.right, site);
}

export function add(a: Value, b: Value, site: Site): Value {
  return typeof a === 'number' && typeof b === 'number' ? a + b : arithmetic(a, b, site, '__add', add);
}

export function subtract(a: Value, b: Value, site: Site): Value {
  return typeof a === 'number' && typeof b === 'number' ? a - b : arithmetic(a, b, site, '__sub', subtract);
}

export function multiply(a: Value, b: Value, site: Site): Value {
  return typeof a === 'number' && typeof b === 'number' ? a * b : arithmetic(a, b, site, '__mul', multiply);
}

export function divide(a: Value, b: Value, site: Site): Value {
  return typeof a === 'number' && typeof b === 'number' ? a / b : arithmetic(a, b, site, '__div', divide);
}

export function modulo(a: Value, b: Value, site: Site): Value {
  if (typeof a === 'number' && typeof b === 'number') return a - Math.floor(a / b) * b;
  return arithmetic(a, b, site, '__mod', modulo);
}

export function power(a: Value, b: Value, site: Site): Value {
  if (typeof a !== 'number' || typeof b !== 'number') return arithmetic(a, b, site, '__pow', power);
  charge(10);
  // V8 misses some powers of ten by one bit, and C defines two cases that JavaScript leaves NaN.
  if (a === 10 && Number.isInteger(b) && Math.abs(b) < 400) return Number(`1e${b}`);
  return a === 1 || (a === -1 && Math.abs(b) === Infinity) ? 1 : a ** b;
}

export function negate(a: Value, _: Value, site: Site): Value {
  return typeof a === 'number' ? -a : arithmetic(a, a, site, '__unm', negate);
}

export function lengthOf(a: Value, site: Site): number {
  if (typeof a === 'string') return a.length;
  return a instanceof Table ? a.length() : failOnType('get length of', a, site.left, site);
}

export function concat(a: Value, b: Value, site: Site): Value {
  const x = toText(a);
  const y = toText(b);
  if (x !== undefined && y !== undefined) {
    allocateString(x.length + y.length);
    return flattened(x + y);
  }

  const handler = metamethod(a, '__concat') ?? metamethod(b, '__concat');
  if (handler !== undefined) return first(call(site, handler, settle(a), settle(b)));

  if (x === undefined) failOnType('concatenate', a, site.left, site);
  failOnType('concatenate', b, site.right, site);
}

/** Concatenates for `s = s .. b`, and charges only for `b`. The engine copies `s` when it is read, see `settle`. */
export function append(a: Value, b: Value, site: Site): Value {
  const y = toText(b);
  if (typeof a !== 'string' || y === undefined) return concat(a, b, site);
  checkLength(a.length + y.length);
  allocate(32 + y.length);
  return a + y;
}

/** Charges for a string that `append` built, at its first other use. */
export function settle(value: Value): Value {
  if (typeof value !== 'string') return value;

  allocateString(value.length);
  return flattened(value);
}

export function isRawEqual(a: Value, b: Value): boolean {
  if (typeof a === 'string' && typeof b === 'string' && a.length === b.length) charge(a.length >> 5);
  return a === b;
}

/** Calls the metamethod of a comparison, if both operands have the same one. */
function compareBy(event: string, a: Value, b: Value, site: Site): boolean | undefined {
  const handler = metamethod(a, event);
  if (handler === undefined || !isRawEqual(handler, metamethod(b, event))) return undefined;
  return isTrue(first(call(site, handler, a, b)));
}

export function isEqual(a: Value, b: Value, site: Site): boolean {
  return isRawEqual(a, b) || (a instanceof Table && b instanceof Table && compareBy('__eq', a, b, site) === true);
}

function failOnOrder(a: Value, b: Value, site: Site): never {
  const x = typeName(a);
  const y = typeName(b);
  fail(x === y ? `attempt to compare two ${x} values` : `attempt to compare ${x} with ${y}`, site);
}

function isTextLess(a: string, b: string): boolean {
  charge(4 + (Math.min(a.length, b.length) >> 4));
  return a < b;
}

export function isLess(a: Value, b: Value, site: Site): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a < b;
  if (typeof a === 'string' && typeof b === 'string') return isTextLess(a, b);
  return compareBy('__lt', a, b, site) ?? failOnOrder(a, b, site);
}

export function isAtMost(a: Value, b: Value, site: Site): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a <= b;
  if (typeof a === 'string' && typeof b === 'string') return !isTextLess(b, a);
  return compareBy('__le', a, b, site) ?? !(compareBy('__lt', b, a, site) ?? failOnOrder(a, b, site));
}

export function isGreater(a: Value, b: Value, site: Site): boolean {
  return isLess(b, a, site);
}

export function isAtLeast(a: Value, b: Value, site: Site): boolean {
  return isAtMost(b, a, site);
}

/** Converts one of the three values of a numeric `for`. */
export function loopNumber(value: Value, role: string, site: Site): number {
  return toNumber(value) ?? fail(`'for' ${role} must be a number`, site);
}

/** Checks a list of results whose length the source does not bound. */
export function counted(values: readonly Value[]): readonly Value[] {
  if (values.length > valuesMax + 255) throw tooDeep();
  charge(values.length);
  return values;
}
