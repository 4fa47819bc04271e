import { categoriesOf } from '../access/commandCategories.ts';
import { type CommandEntry, entriesOf, isFitting, noKeys } from '../commandEntry.ts';
import { keysOfRequest } from '../inspection/requestKeys.ts';
import { fail, type Plan, replyWith, sayKeys, syntaxError } from '../plan.ts';
import { Glob } from '../protocol/glob.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { planSubcommand } from './subcommands.ts';

const serverEntry = entriesOf('server', noKeys);

/** COMMAND: describes the commands of the given table, to which it belongs itself. */
export function commandDocs(table: ReadonlyMap<string, CommandEntry>): CommandEntry {
  const subcommands = new Map([
    ['count', { arity: 2, plan: (): Plan => replyWith((reply) => reply.integer(table.size)) }],
    ['list', { arity: -2, plan: (request: Request): Plan => planNames(table, request) }],
    ['getkeys', { arity: -3, plan: (request: Request): Plan => planKeys(table, request) }],
    ['info', { arity: -2, plan: (request: Request): Plan => planInfo(table, request) }],
    ['docs', { arity: -2, plan: (request: Request): Plan => planDocs(table, request) }],
  ]);
  return serverEntry(
    'command',
    -1,
    'loading stale',
    '2.8.13',
    'Describes the supported commands.',
    (request, client, commandContext) =>
      request.count === 1
        ? replyWith((reply) => sayInfos(reply, [...table.values()]))
        : planSubcommand('command', subcommands, request, client, commandContext),
  );
}

/** LIST, or LIST FILTERBY with MODULE, ACLCAT or PATTERN and a value. */
function planNames(table: ReadonlyMap<string, CommandEntry>, request: Request): Plan {
  if (request.count !== 2 && (request.count !== 5 || request.word(2) !== 'filterby')) return syntaxError;
  const isChosen = request.count === 2 ? () => true : choiceOf(request.word(3), request.key(4).toLowerCase());
  if (isChosen === undefined) return syntaxError;
  return sayKeys([...table.values()].filter(isChosen).map(({ name }) => name));
}

function choiceOf(filter: string, value: string): ((entry: CommandEntry) => boolean) | undefined {
  if (filter === 'module') return () => false;
  if (filter === 'aclcat') return (entry) => categoriesOf(entry).includes(value);
  const glob = filter === 'pattern' ? Glob.of(value) : undefined;
  return glob === undefined ? undefined : ({ name }) => glob.matches(name);
}

/** GETKEYS command ...: returns the keys among the words of a command. */
function planKeys(table: ReadonlyMap<string, CommandEntry>, request: Request): Plan {
  const entry = table.get(request.word(2));
  if (entry === undefined) return fail('ERR Invalid command specified');

  const isMovable = entry.flags.includes('movablekeys');
  if (entry.keys[0] === 0 && !isMovable) return fail('ERR The command has no key arguments');
  if (!isFitting(entry.arity, request.count - 2)) return fail('ERR Invalid number of arguments specified for command');

  const keys = keysOfRequest(entry, request.from(2));
  return keys === undefined ? fail('ERR Invalid arguments specified for command') : sayKeys(keys);
}

function planInfo(table: ReadonlyMap<string, CommandEntry>, request: Request): Plan {
  const chosen = request.count === 2 ? [...table.values()] : named(table, request);
  return replyWith((reply) => sayInfos(reply, chosen));
}

/**
 * Unknown commands are left out here, and null in COMMAND INFO. Without names, redis-cli is asking for the syntax of
 * all commands, which the table does not have. After an error redis-cli uses its built-in help.
 */
function planDocs(table: ReadonlyMap<string, CommandEntry>, request: Request): Plan {
  if (request.count === 2) return fail('ERR name at least one command: COMMAND DOCS name [name ...]');
  const chosen = named(table, request).filter((entry) => entry !== undefined);
  return replyWith((reply) => {
    reply.map(chosen.length);
    for (const { name, summary, since, group } of chosen) {
      reply.bulkKey(name);
      reply.map(3);
      for (const text of ['summary', summary, 'since', since, 'group', group]) reply.bulkText(text);
    }
  });
}

function named(table: ReadonlyMap<string, CommandEntry>, request: Request): (CommandEntry | undefined)[] {
  const chosen: (CommandEntry | undefined)[] = [];
  for (let i = 2; i < request.count; i++) chosen.push(table.get(request.word(i)));
  return chosen;
}

/** Ten fields, as in Redis 7. The last three are empty: tips, key specifications and subcommands. */
function sayInfos(reply: ReplyWriter, entries: readonly (CommandEntry | undefined)[]): void {
  reply.array(entries.length);
  for (const entry of entries) {
    if (entry === undefined) {
      reply.nil();
      continue;
    }

    reply.array(10);
    reply.bulkKey(entry.name);
    reply.integer(entry.arity);
    reply.set(entry.flags.length);
    for (const flag of entry.flags) reply.simple(flag);
    for (const key of entry.keys) reply.integer(key);

    const categories = categoriesOf(entry);
    reply.set(categories.length);
    for (const category of categories) reply.simple(`@${category}`);
    for (let i = 0; i < 3; i++) reply.array(0);
  }
}
