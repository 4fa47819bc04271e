import { levelFor } from '../../../foundation/base/index.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { numberAt } from '../commands/numbers.ts';
import { outOfMemory } from '../commands/server/memoryLimit.ts';
import { planSubcommand, type Subcommand } from '../commands/subcommands.ts';
import { loadedScriptsMax } from '../limits.ts';
import { deferred, fail, noRecords, notAnInteger, type Plan, sayOk } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { deleteScripts, fetchScripts, storeScript } from './loadedScripts.ts';
import type { Step } from './program.ts';
import { planPart } from './programPlan.ts';
import type { CachedScript } from './scriptCache.ts';

const entry = entriesOf('scripting', noKeys);
export const runFlags = 'noscript stale skip_monitor no_mandatory_keys movablekeys';
/** Libraries look for these words. */
const noScript = fail('NOSCRIPT No matching script. Please use EVAL.');

export const scriptCommands: readonly CommandEntry[] = [
  entry('eval', -3, runFlags, '2.6.0', 'Executes a Lua script atomically.', evalOf(false)),
  entry('eval_ro', -3, `${runFlags} readonly`, '7.0.0', 'Executes a Lua script that only reads.', evalOf(true)),
  entry('evalsha', -3, runFlags, '2.6.0', 'Executes a Lua script by its SHA-1.', evalShaOf(false)),
  entry(
    'evalsha_ro',
    -3,
    `${runFlags} readonly`,
    '7.0.0',
    'Executes a script that only reads by its SHA-1.',
    evalShaOf(true),
  ),
  entriesOf('scripting', noKeys, 'alone')('script', -2, 'noscript', '2.6.0', 'Manages the known scripts.', (...args) =>
    planSubcommand('script', subcommands, ...args),
  ),
];

const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  ['load', { arity: 3, plan: planLoad }],
  ['exists', { arity: -3, plan: planExists }],
  ['flush', { arity: -2, plan: planFlush }],
  // A script ends by itself before this command could be read.
  ['kill', { arity: 2, plan: () => fail('NOTBUSY No scripts in execution right now.') }],
  [
    'debug',
    { arity: 3, plan: (request) => (request.word(2) === 'no' ? sayOk : fail('ERR SCRIPT DEBUG is not supported')) },
  ],
]);

export function refuseKeyCount(request: Request): Plan | undefined {
  const count = numberAt(request, 2);
  if (count === undefined) return notAnInteger;
  if (count > request.count - 3) return fail("ERR Number of keys can't be greater than number of args");
  return count < 0 ? fail("ERR Number of keys can't be negative") : undefined;
}

function evalOf(isReadOnly: boolean): CommandEntry['plan'] {
  return (request, client, context) => {
    const cached = refuseKeyCount(request) ?? context.scripts.add(client.space, request.key(1));
    if ('kind' in cached) return cached;
    return cached.ok ? planRun(codeOf(cached.value), isReadOnly, request, client, context) : fail(cached.error);
  };
}

function evalShaOf(isReadOnly: boolean): CommandEntry['plan'] {
  return (request, client, context) => {
    const sha = request.word(1);
    if (sha.length !== 40) return noScript;

    const refused = refuseKeyCount(request);
    if (refused !== undefined) return refused;

    const cached = context.scripts.get(client.space, sha);
    if (cached !== undefined) return planRun(codeOf(cached), isReadOnly, request, client, context);
    if (client.hasWaited || !mayBeLoaded(sha, context)) return noScript;
    return { kind: 'postponed', wait: (done) => fetchScripts(client.space, [sha], context, () => done()) };
  };
}

function mayBeLoaded(sha: string, { level }: CommandContext): boolean {
  return /^[0-9a-f]{40}$/.test(sha) && level() >= levelFor.scripts;
}

/** A script, or a library with the `name` and the flags of one of its functions. */
interface Code {
  readonly sha: string;
  readonly source: string;
  readonly flags: ReadonlySet<string> | undefined;
  readonly name?: string;
}

function codeOf({ script: { sha, flags }, source }: CachedScript): Code {
  return { sha, source, flags };
}

export function planRun(
  { sha, source, flags, name }: Code,
  isReadOnlyCommand: boolean,
  request: Request,
  client: Client,
  context: CommandContext,
): Plan {
  const hasNoWrites = flags?.has('no-writes');
  if (isReadOnlyCommand && hasNoWrites === false)
    return fail('ERR Can not execute a script with write flag using *_ro command.');

  const isReadOnly = isReadOnlyCommand || hasNoWrites === true;
  const isOutOfMemory = context.memoryLimit.isExceeded && flags?.has('allow-oom') !== true;
  if (isOutOfMemory && hasNoWrites === false) return outOfMemory;

  const args = request.keys(3);
  const keys = args.splice(0, numberAt(request, 2));
  const database = client.nextDatabase;
  const step: Step =
    name === undefined
      ? { kind: 'lua', database, sha, isReadOnly, isOutOfMemory, keys, args }
      : { kind: 'function', database, sha, isReadOnly, isOutOfMemory, keys, args, name };

  const { prefix } = client;
  const stored = prefix === '' ? keys : keys.map((key) => prefix + key);
  return planPart({ step, keys: stored, isRead: isReadOnly, source }, keys, client, context);
}

function planLoad(request: Request, client: Client, context: CommandContext): Plan {
  if (context.level() < levelFor.scripts) return { kind: 'postponed', level: levelFor.scripts };
  const cached = context.scripts.add(client.space, request.key(2));
  if (!cached.ok) return fail(cached.error);
  return deferred<boolean>(
    (done) => storeScript(cached.value, context, done),
    (reply, isDone) => (isDone ? reply.bulkKey(cached.value.script.sha) : reply.error(noRecords)),
  );
}

function planExists(request: Request, { space }: Client, context: CommandContext): Plan {
  if (request.count - 2 > loadedScriptsMax) return fail(`ERR name at most ${loadedScriptsMax} scripts`);
  const shas = Array.from({ length: request.count - 2 }, (_, i) => request.word(2 + i));
  const isCached = (sha: string): boolean => context.scripts.get(space, sha) !== undefined;
  return deferred<boolean>(
    (done) =>
      fetchScripts(
        space,
        shas.filter((sha) => !isCached(sha) && mayBeLoaded(sha, context)),
        context,
        done,
      ),
    (reply) => {
      reply.array(shas.length);
      for (const sha of shas) reply.integer(Number(isCached(sha)));
    },
  );
}

function planFlush(request: Request, { space }: Client, context: CommandContext): Plan {
  if (request.count > 3 || (request.count === 3 && !['sync', 'async'].includes(request.word(2))))
    return fail('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
  const flushCaches = (done: () => void): void => context.broker.announce({ kind: 'scriptsFlushed', space }, done);
  return deferred<boolean>(
    (done) => {
      if (context.level() < levelFor.scripts) flushCaches(() => done(true));
      else deleteScripts(space, context, (isDone) => flushCaches(() => done(isDone)));
    },
    (reply, isDone) => (isDone ? reply.ok() : reply.error(noRecords)),
  );
}
