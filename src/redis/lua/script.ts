import { assert, failure, type Result, success } from '../../foundation/base/index.ts';
import { compileChunk } from './compiler/compile.ts';
import { type Resp, type ScriptHost, scriptFlags } from './host.ts';
import { display, protectedCall } from './library/base.ts';
import { globals } from './library/globals.ts';
import { oneLine, replyLine, replyOfValue } from './library/replies.ts';
import { sourceBytesMax } from './limits.ts';
import { Abort, beginRun, endRun, isStackOverflow, LuaError, run, tooDeep } from './runtime/run.ts';
import { Table } from './runtime/table.ts';
import { first, type LuaFunction, none, type Results, toText, untilZero } from './runtime/values.ts';
import { sha1Hex } from './sha1.ts';

/** A compiled script. It keeps no state, so it can run any number of times. */
export interface Script {
  readonly sha: string;
  /** The flags of a first line `#!lua flags=...`, or undefined without such a line. */
  readonly flags: ReadonlySet<string> | undefined;
  /** For this package alone. */
  readonly main: LuaFunction;
}

export interface ScriptInput {
  readonly keys: readonly string[];
  readonly args: readonly string[];
  /** The seed of `math.random`. Its lowest 32 bits count. */
  readonly seed: number;
  /** The protocol of the client. For 2 the reply has only the types of that protocol. */
  readonly protocol: 2 | 3;
}

export type ScriptOutcome =
  /** The script ended by itself. An error of the script is a reply of kind `error`. */
  { kind: 'done'; reply: Resp } | Aborted;

/** The script reached a limit, and the caller must discard its writes. `error` is the text of an error reply. */
type Aborted = { kind: 'aborted'; error: string };

function parseShebang(line: string): Result<ReadonlySet<string>, string> {
  const [engine, ...options] = line.split(/[ \t\r]+/).filter((word) => word !== '');
  if (engine !== '#!lua') return failure(`ERR Unexpected engine in script shebang: ${engine}`);

  const flags = new Set<string>();
  for (const option of options) {
    if (!option.startsWith('flags=')) return failure(`ERR Unknown lua shebang option: ${option}`);
    for (const flag of option === 'flags=' ? [] : option.slice('flags='.length).split(',')) {
      if (!scriptFlags.includes(flag)) return failure(`ERR Unexpected flag in script shebang: ${flag}`);
      flags.add(flag);
    }
  }

  return success(flags);
}

/** Compiles a byte string. A failure is the text of the error reply, without the leading `-`. */
export function compileScript(source: string): Result<Script, string> {
  if (source.length > sourceBytesMax) return failure(`ERR Script is larger than the limit of ${sourceBytesMax} bytes`);

  const start = source.startsWith('#!') ? source.indexOf('\n') : 0;
  if (start < 0) return failure('ERR Invalid script shebang');

  const flags = start === 0 ? success(undefined) : parseShebang(source.slice(0, start));
  if (!flags.ok) return flags;

  const main = compileChunk(source.slice(start), '@user_script', globals());
  if (!main.ok) return failure(`ERR Error compiling script (new function): ${oneLine(untilZero(main.error))}`);
  return success({ sha: sha1Hex(source), flags: flags.value, main: main.value });
}

/** Runs a script. Unless memory runs out, the outcome depends only on the input and the answers of the host. */
export function runScript(script: Script, input: ScriptInput, host: ScriptHost): ScriptOutcome {
  const environment = globals();

  try {
    return inRun(host, input.seed, () => {
      environment.set('KEYS', new Table(input.keys.slice()));
      environment.set('ARGV', new Table(input.args.slice()));
      return outcomeOf(protectedCall(script.main, none), script.sha, input);
    });
  } finally {
    environment.set('KEYS', false);
    environment.set('ARGV', false);
  }
}

/** Calls `body` as one run, which ends early at a limit. */
export function inRun<T>(host: ScriptHost, seed: number, body: () => T): T | Aborted {
  assert(run.host === undefined, 'a script must not start while another one runs');
  beginRun(host, seed);

  try {
    return body();
  } catch (error) {
    if (error instanceof Abort) return { kind: 'aborted', error: error.error };
    if (isStackOverflow(error)) return { kind: 'aborted', error: tooDeep().error };
    throw error;
  } finally {
    endRun();
  }
}

/** `name` stands for the script in an error. */
export function outcomeOf(results: Results | LuaError, name: string, { protocol }: ScriptInput): ScriptOutcome {
  if (!(results instanceof LuaError)) return { kind: 'done', reply: replyOfValue(first(results), protocol) };

  const { source, line } = results.site;
  const text = replyLine(`${textOfError(results)} script: ${name}, on ${source}:${line}.`);
  return { kind: 'done', reply: { kind: 'error', text } };
}

export function textOfError({ value }: LuaError): string {
  const text =
    value instanceof Table ? (toText(value.get('err')) ?? 'ERR unknown error') : `ERR ${toText(display(value))}`;
  return untilZero(text);
}
