import { bitLibrary } from '../codecs/bit.ts';
import { cjsonLibrary } from '../codecs/cjson.ts';
import { cmsgpackLibrary } from '../codecs/cmsgpack.ts';
import { structLibrary } from '../codecs/struct.ts';
import { compileChunk } from '../compiler/compile.ts';
import { chunkBytesMax } from '../limits.ts';
import { call, strings } from '../runtime/operators.ts';
import { allocate, charge, fail, nativeSite, poll, run } from '../runtime/run.ts';
import { readonlyTableOf, type Table } from '../runtime/table.ts';
import { first, type LuaFunction, type Results, toText, untilZero, type Value } from '../runtime/values.ts';
import { functionAt, textAt } from './arguments.ts';
import { baseLibrary } from './base.ts';
import { mathLibrary } from './math.ts';
import { redisLibrary } from './redis.ts';
import { registerFunction } from './registration.ts';
import { stringLibrary } from './string.ts';
import { tableLibrary } from './table.ts';

type Fields = Readonly<Record<string, Value>>;

const shared: { script?: Table; library?: Table } = {};

/** Returns the table `_G`, which all runs share. Only `KEYS` and `ARGV` differ between runs. */
export function globals(): Table {
  shared.script ??= outsideRun(() => createGlobals({ KEYS: false, ARGV: false }, redisLibrary));
  return shared.script;
}

/** The same for libraries of functions. */
export function libraryGlobals(): Table {
  shared.library ??= outsideRun(() => createGlobals({}, { ...redisLibrary, register_function: registerFunction }));
  return shared.library;
}

/** Building the libraries belongs to no run, so it must not poll or count. */
function outsideRun(create: () => Table): Table {
  const before = { ...run };
  Object.assign(run, { fuel: 2 ** 29, bytes: 0 });

  const table = create();
  Object.assign(run, before);
  return table;
}

function loadText(source: string, name: string): Results {
  if (source.length > chunkBytesMax) return [undefined, `chunk is larger than the limit of ${chunkBytesMax} bytes`];
  allocate(4096 + 64 * source.length);
  charge(20_000 + 200 * source.length);
  const compiled = compileChunk(source, untilZero(name.slice(0, 256)), globals());
  poll();
  return compiled.ok ? compiled.value : [undefined, compiled.error];
}

function load(...args: Value[]): Results {
  const name = textAt(args, 1, '=(load)');
  const reader = functionAt(args, 0);
  let source = '';
  while (source.length <= chunkBytesMax) {
    const piece = first(call(nativeSite, reader));
    if (piece === undefined || piece === '') break;
    const text = toText(piece);
    if (text === undefined) return [undefined, 'reader function must return a string'];
    source += text;
  }

  return loadText(source, name);
}

function unsupported(name: string): LuaFunction {
  return () => fail(`${name} is not supported in Selfman scripts`);
}

function failOnGlobal(_: Value, key: Value): never {
  const name = toText(key) ?? fail('Second argument to luaProtectedTableError must be a string or number');
  fail(`Script attempted to access nonexistent global variable '${name}'`);
}

function createGlobals(variables: Fields, redisFields: Fields): Table {
  const string = readonlyTableOf(stringLibrary);
  strings.metatable = readonlyTableOf({ __index: string });

  const redis = readonlyTableOf(redisFields);
  const coroutines = ['create', 'resume', 'status', 'wrap', 'yield'].map((name) => [
    name,
    unsupported(`coroutine.${name}`),
  ]);
  const table: Table = readonlyTableOf({
    ...variables,
    _G: false,
    _VERSION: 'Lua 5.1',
    ...baseLibrary,
    load,
    loadstring: (...args) => loadText(textAt(args, 0), textAt(args, 1, textAt(args, 0))),
    getfenv: () => table,
    setfenv: unsupported('setfenv'),
    newproxy: unsupported('newproxy'),
    coroutine: readonlyTableOf({ ...Object.fromEntries(coroutines), running: () => undefined }),
    math: readonlyTableOf({ ...mathLibrary, pi: Math.PI, huge: Infinity }),
    string,
    table: readonlyTableOf(tableLibrary),
    bit: readonlyTableOf(bitLibrary),
    cjson: readonlyTableOf(cjsonLibrary),
    cmsgpack: readonlyTableOf(cmsgpackLibrary),
    struct: readonlyTableOf(structLibrary),
    redis,
    server: redis,
  });
  table.set('_G', table);
  table.metatable = readonlyTableOf({ __index: failOnGlobal });
  return table;
}
