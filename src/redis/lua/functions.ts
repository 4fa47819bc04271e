import { failure, type Result, success } from '../../foundation/base/index.ts';
import { compileChunk } from './compiler/compile.ts';
import type { FunctionInfo, ScriptHost } from './host.ts';
import { protectedCall } from './library/base.ts';
import { libraryGlobals } from './library/globals.ts';
import { invalidName, isValidName } from './library/registration.ts';
import { oneLine } from './library/replies.ts';
import { sourceBytesMax } from './limits.ts';
import { LuaError, type Registration, run } from './runtime/run.ts';
import { Table } from './runtime/table.ts';
import { none, untilZero } from './runtime/values.ts';
import { inRun, outcomeOf, type Script, type ScriptInput, type ScriptOutcome, textOfError } from './script.ts';
import { sha1Hex } from './sha1.ts';

// Libraries of functions. Each call runs the main chunk again, so nothing is kept between calls.

/** Returns the name in the first line of a library. A failure is the text of the error reply, as in all of this file. */
export function nameOfLibrary(source: string): Result<string, string> {
  if (!source.startsWith('#!')) return failure('ERR Missing library metadata');
  if (!source.includes('\n')) return failure('ERR Invalid library metadata');

  const [engine = '', ...options] = source.slice(2, source.indexOf('\n')).trimEnd().split(/\s+/);
  const unknown = options.find((option) => !/^name=/i.test(option));
  if (unknown !== undefined) return failure(`ERR Invalid metadata value given: ${unknown}`);
  if (options.length > 1) return failure('ERR Invalid metadata value, name argument was given multiple times');
  if (options.length === 0) return failure('ERR Library name was not given');

  const name = options[0]!.slice('name='.length).replace(/^(["'])(.*)\1$/, '$2');
  if (!isValidName(name)) return failure(`ERR ${invalidName}`);

  return engine.toLowerCase() === 'lua' ? success(name) : failure(`ERR Engine '${engine}' not found`);
}

/** Compiles a byte string whose first line is valid. */
export function compileLibrary(source: string): Result<Script, string> {
  if (source.length > sourceBytesMax) return failure(`ERR Library is larger than the limit of ${sourceBytesMax} bytes`);

  const main = compileChunk(source.slice(source.indexOf('\n')), '@user_function', libraryGlobals());
  if (!main.ok) return failure(`ERR Error compiling function: ${oneLine(untilZero(main.error))}`);

  return success({ sha: sha1Hex(source), flags: undefined, main: main.value });
}

/** Runs the main chunk of a library. It gets no command through to the host. */
export function functionsOf(library: Script, host: ScriptHost): Result<readonly FunctionInfo[], string> {
  const outcome = inRun(host, 0, () => register(library));
  if ('kind' in outcome) return failure(outcome.error);
  if (!outcome.ok) return outcome;

  const functions = Array.from(outcome.value.values(), ({ info }) => info);
  return functions.length > 0 ? success(functions) : failure('ERR No functions registered');
}

/** Like `runScript`, for a function of a library. */
export function runFunction(library: Script, name: string, input: ScriptInput, host: ScriptHost): ScriptOutcome {
  return inRun(host, input.seed, (): ScriptOutcome => {
    const registered = register(library);
    if (!registered.ok) return { kind: 'aborted', error: registered.error };

    const found = registered.value.get(name.toLowerCase());
    if (found === undefined) return { kind: 'aborted', error: 'ERR Function not found' };

    const args = [new Table(input.keys.slice()), new Table(input.args.slice())];
    return outcomeOf(protectedCall(found.callback, args), name, input);
  });
}

function register(library: Script): Result<ReadonlyMap<string, Registration>, string> {
  const registered = new Map<string, Registration>();
  run.registered = registered;

  const results = protectedCall(library.main, none);
  run.registered = undefined;

  if (results instanceof LuaError) return failure(`ERR Error registering functions: ${oneLine(textOfError(results))}`);
  return success(registered);
}
