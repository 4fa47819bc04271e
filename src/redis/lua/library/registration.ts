import { scriptFlags } from '../host.ts';
import { descriptionBytesMax, functionNameBytesMax, functionsMax } from '../limits.ts';
import { charge, type Registration, run } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import { none, type Results, toText, type Value } from '../runtime/values.ts';
import { refuse } from './redis.ts';

export const invalidName =
  'Library names can only contain letters, numbers, or underscores(_) and must be at least one character long';

const registrationSteps = 100;
const namedArguments = ['function_name', 'description', 'callback', 'flags'];

export function isValidName(name: string): boolean {
  return name.length <= functionNameBytesMax && /^\w+$/.test(name);
}

/** `redis.register_function`. */
export function registerFunction(...args: Value[]): Results {
  const { registered } = run;
  if (registered === undefined) refuse('redis.register_function can only be called on FUNCTION LOAD command');
  if (args.length < 1 || args.length > 2) refuse('wrong number of arguments to redis.register_function');

  const registration = args.length === 1 ? fromTable(args[0]) : fromPair(args[0], args[1]);
  const { name } = registration.info;
  if (!isValidName(name)) refuse(invalidName);
  if (registered.has(name.toLowerCase())) refuse('Function already exists in the library');
  if (registered.size >= functionsMax) refuse(`a library has at most ${functionsMax} functions`);

  charge(registrationSteps);
  registered.set(name.toLowerCase(), registration);
  return none;
}

function fromPair(first: Value, callback: Value): Registration {
  const name = toText(first) ?? refuse('first argument to redis.register_function must be a string');
  if (typeof callback !== 'function') refuse('second argument to redis.register_function must be a function');

  return { info: { name, flags: [] }, callback };
}

function fromTable(table: Value): Registration {
  if (!(table instanceof Table))
    refuse(
      'calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).',
    );

  const given = new Map<string, Value>();
  table.forEach((key, value) => {
    const word =
      toText(key)?.toLowerCase() ?? refuse('named argument key given to redis.register_function is not a string');
    if (!namedArguments.includes(word)) refuse('unknown argument given to redis.register_function');
    given.set(word, value);
  });

  const name = textOf(given, 'function_name');
  const description = textOf(given, 'description');
  const flags = flagsOf(given.get('flags'));
  const callback = given.get('callback');

  if (callback !== undefined && typeof callback !== 'function')
    refuse('callback argument given to redis.register_function must be a function');
  if (name === undefined) refuse('redis.register_function must get a function name argument');
  if (callback === undefined) refuse('redis.register_function must get a callback argument');
  if ((description?.length ?? 0) > descriptionBytesMax)
    refuse(`a description has at most ${descriptionBytesMax} bytes`);

  return { info: { name, description, flags }, callback };
}

function textOf(given: ReadonlyMap<string, Value>, word: string): string | undefined {
  if (!given.has(word)) return undefined;
  return toText(given.get(word)) ?? refuse(`${word} argument given to redis.register_function must be a string`);
}

function flagsOf(given: Value): readonly string[] {
  if (given === undefined) return [];
  if (!(given instanceof Table))
    refuse('flags argument to redis.register_function must be a table representing function flags');

  const flags = new Set<string>();
  for (let i = 1; given.get(i) !== undefined; i++) {
    const flag = toText(given.get(i))?.toLowerCase() ?? '';
    if (!scriptFlags.includes(flag)) refuse('unknown flag given');

    charge(1);
    flags.add(flag);
  }

  return scriptFlags.filter((flag) => flags.has(flag));
}
