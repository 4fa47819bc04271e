import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { compileLibrary, type FunctionInfo, functionsOf, nameOfLibrary, type ScriptHost } from '../../lua/index.ts';
import { librariesMax, libraryBytesMax, libraryLoadMs, scriptMemoryBytesMax } from '../limits.ts';
import { Abort, Budget } from '../scripts/budget.ts';

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    functions: Libraries;
  }
}

/** A library as the system stores it. Its texts are byte strings. */
export interface Library {
  readonly name: string;
  readonly sha: string;
  readonly code: string;
  readonly functions: readonly FunctionInfo[];
}

export type Libraries = readonly Library[];

export const tooManyLibraries = failure(`ERR a store has at most ${librariesMax} libraries`);
export const tooLargeLibraries = failure(`ERR the libraries would take more than ${libraryBytesMax} bytes`);

/** Compiles a library and finds its functions. A failure is the text of the error reply, as in all of this file. */
export function libraryOf(code: string, budget = new Budget(libraryLoadMs, undefined)): Result<Library, string> {
  const name = nameOfLibrary(code);
  if (!name.ok) return name;

  const script = compileLibrary(code);
  if (!script.ok) return script;

  try {
    const functions = functionsOf(script.value, loadingHost(budget));
    return functions.ok
      ? success({ name: name.value, sha: script.value.sha, code, functions: functions.value })
      : functions;
  } catch (thrown) {
    if (thrown instanceof Abort) return failure('ERR Error registering functions: ERR FUNCTION LOAD timeout');
    throw thrown;
  }
}

/** Returns the libraries with further ones. With `replaces` those take the place of others with their names. */
export function withLibraries(present: Libraries, added: Libraries, replaces: boolean): Result<Libraries, string> {
  const all = replaces ? present.filter((one) => added.every(({ name }) => name !== one.name)) : [...present];
  const taken = new Set(all.flatMap(({ functions }) => functions.map(({ name }) => name.toLowerCase())));

  for (const library of added) {
    if (all.some(({ name }) => name === library.name)) return failure(`ERR Library '${library.name}' already exists`);

    for (const { name } of library.functions) {
      if (taken.has(name.toLowerCase())) return failure(`ERR Function ${name} already exists`);
      taken.add(name.toLowerCase());
    }

    all.push(library);
  }

  return all.length > librariesMax ? tooManyLibraries : success(all);
}

/** Whether a value from a backup has the form of libraries. */
export function areLibraries(value: unknown): boolean {
  const areTexts = (...texts: unknown[]): boolean => texts.every((text) => typeof text === 'string');
  const isFunction = ({ name, description = '', flags }: FunctionInfo): boolean =>
    areTexts(name, description, ...flags);

  return (value as Libraries).every(
    ({ name, sha, code, functions }) => areTexts(name, sha, code) && functions.every(isFunction),
  );
}

function loadingHost({ charge }: Budget): ScriptHost {
  return {
    call: () => ({ kind: 'nil' }),
    mayCall: () => false,
    log: () => undefined,
    charge,
    memoryBytesMax: scriptMemoryBytesMax,
    heap: undefined,
  };
}
