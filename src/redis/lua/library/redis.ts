import { formatLossless } from '../runtime/numbers.ts';
import { allocate, caller, charge, checkCopied, LuaError, poll, reserveStack, run } from '../runtime/run.ts';
import type { Table } from '../runtime/table.ts';
import { none, type Results, toNumber, toText, untilZero, type Value } from '../runtime/values.ts';
import { digest } from '../sha1.ts';
import type { Arguments } from './arguments.ts';
import { errorTable, singleField, valueOfReply } from './replies.ts';
import { TextBuilder } from './textBuilder.ts';

/** The cost of a call of the host. The host counts its own work. */
const hostSteps = 200;

function raise(error: Table): never {
  throw new LuaError(error, caller());
}

export function refuse(message: string): never {
  raise(errorTable(`ERR ${message}`));
}

/** Returns the words of a command, or an error table. */
function wordsOf(args: Arguments): string[] | Table {
  if (args.length === 0) return errorTable('ERR Please specify at least one argument for this redis lib call');

  const words: string[] = [];
  let bytes = 0;
  for (const arg of args) {
    const word = typeof arg === 'number' ? formatLossless(arg) : arg;
    if (typeof word !== 'string') return errorTable('ERR Lua redis lib command arguments must be strings or integers');
    bytes += 8 + word.length;
    words.push(word);
  }

  checkCopied(bytes);
  allocate(bytes);
  charge(hostSteps);
  return words;
}

function execute(args: Arguments, mustRaise: boolean): Value {
  if (run.registered !== undefined) refuse('commands cannot be called while a library is loaded');

  const words = wordsOf(args);
  if (!Array.isArray(words)) return mustRaise ? raise(words) : words;
  reserveStack();
  const reply = run.host!.call(words, run.protocol);
  poll();
  return mustRaise && reply.kind === 'error' ? raise(errorTable(reply.text)) : valueOfReply(reply);
}

function checkCommand(...args: Value[]): boolean {
  const words = wordsOf(args);
  if (!Array.isArray(words)) raise(words);
  const answer = run.host!.mayCall(words);
  if (typeof answer === 'boolean') return answer;
  return /^[A-Z]+ /.test(answer) ? raise(errorTable(answer)) : refuse(answer);
}

function log(...args: Value[]): Results {
  if (args.length < 2) refuse('redis.log() requires two arguments or more.');
  const level = Math.trunc(toNumber(args[0]) ?? refuse('First argument must be a number (log level).'));
  if (!(level >= 0 && level <= 3)) refuse('Invalid debug level.');

  const out = new TextBuilder();
  for (let at = 1; at < args.length; at++) {
    const text = toText(args[at]);
    if (text !== undefined) out.add(at === 1 ? text : ` ${text}`);
  }

  charge(hostSteps);
  run.host!.log(level + 0, out.text());
  poll();
  return none;
}

function setProtocol(...args: Value[]): Results {
  if (args.length !== 1) refuse('redis.setresp() requires one argument.');
  const protocol = Math.trunc(toNumber(args[0]) ?? 0);
  run.protocol = protocol === 2 || protocol === 3 ? protocol : refuse('RESP version must be 2 or 3.');
  return none;
}

/** Checks the flags and ignores them: every write is replicated. */
function setReplication(...args: Value[]): Results {
  if (args.length !== 1) refuse('redis.set_repl() requires one argument.');
  const flags = Math.trunc(toNumber(args[0]) ?? 0);
  if (flags >= 0 && flags <= 3) return none;
  refuse('Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.');
}

function sha1hex(...args: Value[]): string {
  if (args.length !== 1) refuse('wrong number of arguments');
  allocate(256);
  return digest(toText(args[0]) ?? '', () => charge(250));
}

function replyBuilder(build: (text: string) => Table): Value {
  return (...args) =>
    args.length === 1 && typeof args[0] === 'string'
      ? build(args[0])
      : errorTable('ERR wrong number or type of arguments');
}

export const redisLibrary: Readonly<Record<string, Value>> = {
  call: (...args) => execute(args, true),
  pcall: (...args) => execute(args, false),
  sha1hex,
  status_reply: replyBuilder((text) => singleField('ok', text)),
  error_reply: replyBuilder((text) => errorTable(untilZero(text[0] === '-' ? text.slice(1) : text))),
  log,
  setresp: setProtocol,
  set_repl: setReplication,
  replicate_commands: () => true,
  acl_check_cmd: checkCommand,
  breakpoint: () => false,
  debug: () => none,
  LOG_DEBUG: 0,
  LOG_VERBOSE: 1,
  LOG_NOTICE: 2,
  LOG_WARNING: 3,
  REPL_NONE: 0,
  REPL_AOF: 1,
  REPL_SLAVE: 2,
  REPL_REPLICA: 2,
  REPL_ALL: 3,
  REDIS_VERSION: '7.2.5',
  REDIS_VERSION_NUM: 0x070205,
};
