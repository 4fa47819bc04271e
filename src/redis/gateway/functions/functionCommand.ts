import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { rightsOf } from '../access/accessCheck.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { outOfMemory } from '../commands/server/memoryLimit.ts';
import { planSubcommand, type Subcommand } from '../commands/subcommands.ts';
import { deferred, fail, longPattern, type Plan } from '../plan.ts';
import { Glob } from '../protocol/glob.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { type Libraries, libraryOf, withLibraries } from './libraries.ts';
import type { Catalog, Edit } from './libraryDirectory.ts';
import { librariesOfPayload, payloadOfLibraries } from './libraryPayload.ts';
import { sayLibraries, sayStatistics } from './libraryRender.ts';

const needsLevel = { kind: 'postponed', level: levelFor.functions } as const;

export const functionCommand: CommandEntry = entriesOf('scripting', noKeys, 'alone')(
  'function',
  -2,
  'noscript',
  '7.0.0',
  'Manages the libraries of Lua functions.',
  (...args) => planSubcommand('function', subcommands, ...args),
);

const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  ['load', { arity: -3, plan: adding(planLoad) }],
  ['restore', { arity: -3, plan: adding(planRestore) }],
  ['delete', { arity: 3, plan: changing(planDelete) }],
  ['flush', { arity: -2, plan: changing(planFlush) }],
  ['list', { arity: -2, plan: planList }],
  ['dump', { arity: 2, plan: reading((reply, libraries) => reply.bulk(payloadOfLibraries(libraries))) }],
  ['stats', { arity: 2, plan: reading(sayStatistics) }],
  // A function ends by itself before this command could be read.
  ['kill', { arity: 2, plan: () => fail('NOTBUSY No scripts in execution right now.') }],
]);

/** A function runs with the rights of its caller, so its author must have the right to all keys. */
function changing(plan: Subcommand['plan']): Subcommand['plan'] {
  return (request, client, context) => {
    const mayChange = context.users === undefined || rightsOf(client, context.users)?.mayUseAllKeys;
    return mayChange
      ? plan(request, client, context)
      : fail('NOPERM only a user with the right to all keys may change functions');
  };
}

function adding(plan: Subcommand['plan']): Subcommand['plan'] {
  return changing((request, client, context) => {
    if (context.level() < levelFor.functions) return needsLevel;
    return context.memoryLimit.isExceeded ? outOfMemory : plan(request, client, context);
  });
}

function reading(say: (reply: ReplyWriter, libraries: Libraries) => void): Subcommand['plan'] {
  return (_request, { space }, { libraries }) =>
    deferred<Result<Catalog, string>>(
      (done) => libraries.read(space, done),
      (reply, read) => (read.ok ? say(reply, read.value.libraries) : reply.error(read.error)),
    );
}

function planChange(edit: Edit, { space }: Client, { libraries }: CommandContext, say = sayOk): Plan {
  return deferred<Result<unknown, string>>(
    (done) => libraries.change(space, edit, done),
    (reply, changed) => (changed.ok ? say(reply) : reply.error(changed.error)),
  );
}

function sayOk(reply: ReplyWriter): void {
  reply.ok();
}

function planLoad(request: Request, client: Client, context: CommandContext): Plan {
  const last = request.count - 1;
  for (let i = 2; i < last; i++)
    if (request.word(i) !== 'replace') return fail(`ERR Unknown option given: ${request.excerpt(i, 128)}`);

  const library = libraryOf(request.key(last));
  if (!library.ok) return fail(library.error);

  const edit: Edit = (present) => withLibraries(present, [library.value], last > 2);
  return planChange(edit, client, context, (reply) => reply.bulkKey(library.value.name));
}

function planRestore(request: Request, client: Client, context: CommandContext): Plan {
  if (request.count > 4)
    return fail("ERR unknown subcommand or wrong number of arguments for 'restore'. Try FUNCTION HELP.");

  const policy = request.count === 4 ? request.word(3) : 'append';
  if (!['append', 'replace', 'flush'].includes(policy))
    return fail('ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.');

  const added = librariesOfPayload(request.copy(2));
  if (!added.ok) return fail(added.error);

  const edit: Edit = (present) => {
    const all = withLibraries(policy === 'flush' ? [] : present, added.value, policy === 'replace');
    // Redis quotes the name of a library only for FUNCTION LOAD.
    return all.ok ? all : failure(all.error.replaceAll("'", ''));
  };

  return planChange(edit, client, context);
}

function planDelete(request: Request, client: Client, context: CommandContext): Plan {
  const name = request.key(2);
  const edit: Edit = (present) => {
    const others = present.filter((library) => library.name !== name);
    return others.length < present.length ? success(others) : failure('ERR Library not found');
  };

  return planChange(edit, client, context);
}

function planFlush(request: Request, client: Client, context: CommandContext): Plan {
  if (request.count > 3)
    return fail("ERR unknown subcommand or wrong number of arguments for 'flush'. Try FUNCTION HELP.");
  if (request.count === 3 && !['sync', 'async'].includes(request.word(2)))
    return fail('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');

  return planChange(() => success([]), client, context);
}

function planList(request: Request, client: Client, context: CommandContext): Plan {
  let withCode = false;
  let pattern: string | undefined;

  for (let i = 2; i < request.count; i++) {
    const word = request.word(i);
    if (word === 'withcode' && !withCode) withCode = true;
    else if (word !== 'libraryname' || pattern !== undefined)
      return fail(`ERR Unknown argument ${request.excerpt(i, 128)}`);
    else if (++i === request.count) return fail('ERR library name argument was not given');
    else pattern = request.key(i);
  }

  const glob = Glob.of((pattern ?? '*').toLowerCase());
  if (glob === undefined) return longPattern;

  const matching = (libraries: Libraries) => libraries.filter(({ name }) => glob.matches(name.toLowerCase()));
  return reading((reply, libraries) => sayLibraries(reply, matching(libraries), withCode))(request, client, context);
}
