import { bytesOfText, fullRange, keyAfter, type Range } from '../../../foundation/base/index.ts';
import { footprintOf, rangesOf } from '../../../store/command/index.ts';
import { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, isFitting, noKeys } from '../commandEntry.ts';
import { numberAt } from '../commands/numbers.ts';
import { planSubcommand, type Subcommand } from '../commands/subcommands.ts';
import { passwordBitsMax } from '../limits.ts';
import { fail, notAnInteger, type Plan, replyWith, sayKeys, sayOk } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { nameOf } from '../pubsub/topics.ts';
import { categories, categoriesOf, ruleNameOf } from './commandCategories.ts';
import { Rights } from './rights.ts';
import { newUser, type User } from './user.ts';
import { planDeleteUsers, planSetUser } from './userChanges.ts';
import { defaultUser } from './userDirectory.ts';

const serverEntry = entriesOf('server', noKeys);

type Table = ReadonlyMap<string, CommandEntry>;

const passwordBits = 256;
/** The only user of a system without passwords. */
const everybody: User = {
  ...newUser(defaultUser),
  isOn: true,
  isOpen: true,
  commands: ['+@all'],
  keys: ['*'],
  channels: ['*'],
};

/** ACL: manages users and their permissions. `table` holds the commands that rules may name, including this one. */
export function aclCommand(table: Table): CommandEntry {
  const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
    ['whoami', { arity: 2, plan: (_request, client) => replyWith((reply) => reply.bulkKey(client.user)) }],
    ['users', { arity: 2, plan: (_request, _client, context) => sayKeys(usersIn(context).map(({ name }) => name)) }],
    ['list', { arity: 2, plan: (_request, _client, context) => sayKeys(usersIn(context).map(ruleOf)) }],
    ['getuser', { arity: 3, plan: planGetUser }],
    ['setuser', { arity: -3, plan: (request, _client, context) => planSetUser(request, table, context) }],
    ['deluser', { arity: -3, plan: (request, _client, context) => planDeleteUsers(request, context) }],
    ['cat', { arity: -2, plan: (request) => planCategories(request, table) }],
    ['genpass', { arity: -2, plan: planPassword }],
    ['dryrun', { arity: -4, plan: (request, _client, context) => planDryRun(request, table, context) }],
    // There is nothing to save: users are replicated in the store.
    ['save', { arity: 2, plan: () => sayOk }],
    ['load', { arity: 2, plan: () => sayOk }],
  ]);
  return serverEntry(
    'acl',
    -2,
    'admin noscript loading stale',
    '6.0.0',
    'Lists and changes the users of the system.',
    (request, client, context) => planSubcommand('acl', subcommands, request, client, context),
  );
}

function usersIn({ users }: CommandContext): readonly User[] {
  return users?.users ?? [everybody];
}

/** A user as ACL LIST shows it. */
function ruleOf(user: User): string {
  const passwords = user.passwords.map((hash) => `#${hash}`);
  const channels = user.channels.includes('*') ? [] : ['resetchannels'];
  return [
    'user',
    user.name,
    ...flagsOf(user),
    ...passwords,
    keysOf(user),
    ...channels,
    channelsOf(user),
    commandsOf(user),
  ]
    .filter((word) => word !== '')
    .join(' ');
}

function flagsOf({ isOn, isOpen, payload }: User): readonly string[] {
  return [isOn ? 'on' : 'off', ...(isOpen ? ['nopass'] : []), ...(payload === undefined ? [] : [payload])];
}

function keysOf({ keys }: User): string {
  return keys.map((pattern) => `~${pattern}`).join(' ');
}

function channelsOf({ channels }: User): string {
  return channels.map((pattern) => `&${pattern}`).join(' ');
}

function commandsOf({ commands }: User): string {
  return (commands[0] === '+@all' ? commands : ['-@all', ...commands]).join(' ');
}

function planGetUser(request: Request, _client: Client, context: CommandContext): Plan {
  const user = usersIn(context).find(({ name }) => name === request.key(2));
  return replyWith((reply) => {
    if (user === undefined) return reply.nil();

    const sayAll = (texts: readonly string[]): void => {
      reply.array(texts.length);
      for (const text of texts) reply.bulkKey(text);
    };

    reply.map(6);
    reply.bulkKey('flags');
    reply.set(flagsOf(user).length);
    for (const flag of flagsOf(user)) reply.bulkKey(flag);
    reply.bulkKey('passwords');
    sayAll(user.passwords);
    for (const text of ['commands', commandsOf(user), 'keys', keysOf(user), 'channels', channelsOf(user), 'selectors'])
      reply.bulkKey(text);
    reply.array(0);
  });
}

/** CAT [category]: all categories, or the commands of one. */
function planCategories(request: Request, table: Table): Plan {
  if (request.count === 2) return sayKeys(categories);
  const category = request.word(2);
  if (request.count > 3) return fail("ERR unknown subcommand or wrong number of arguments for 'CAT'. Try ACL HELP.");
  if (!categories.includes(category)) return fail(`ERR Unknown category '${request.key(2).slice(0, 128)}'`);
  return sayKeys([...table.values()].filter((entry) => categoriesOf(entry).includes(category)).map(({ name }) => name));
}

/** GENPASS [bits]: a random password in hex. */
function planPassword(request: Request, _client: Client, { world }: CommandContext): Plan {
  const bits = request.count === 2 ? passwordBits : numberAt(request, 2);
  if (bits === undefined) return notAnInteger;
  if (bits < 1 || bits > passwordBitsMax) {
    return fail(
      `ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ${passwordBitsMax}`,
    );
  }
  return replyWith((reply) => reply.bulkKey(world.entropy.hex(Math.ceil(bits / 4))));
}

/** DRYRUN user command [argument ...]: checks whether the user may run a command, without running it. */
function planDryRun(request: Request, table: Table, context: CommandContext): Plan {
  const user = usersIn(context).find(({ name }) => name === request.key(2));
  if (user === undefined) return fail(`ERR User '${request.key(2).slice(0, 128)}' not found`);

  const tested = request.from(3);
  const entry = table.get(tested.word(0));
  if (entry === undefined) return fail(`ERR Command '${tested.key(0).slice(0, 128)}' not found`);
  if (!isFitting(entry.arity, tested.count)) return fail(`ERR wrong number of arguments for '${entry.name}' command`);

  const rights = new Rights(user);
  const part = tested.count > 1 ? tested.word(1) : '';
  const denied = (what: string) => (reply: ReplyWriter) =>
    reply.bulk(bytesOfText(`User ${user.name} has no permissions to ${what}`));
  if (!rights.mayRun(entry, part)) return replyWith(denied(`run the '${ruleNameOf(entry, part)}' command`));

  // Some commands change their client as soon as they are planned.
  const client = new Client(0, '', 0);
  client.scriptRights = rights;

  const plan = entry.plan(tested, client, context);
  const topic = plan.kind === 'say' ? plan.topics?.find((one) => !rights.mayUseTopic(one)) : undefined;
  if (topic !== undefined) return replyWith(denied(`access the '${nameOf(topic)}' channel`));

  const foreign = rangesUsedBy(plan).find((range) => !rights.mayUse([range]));
  return foreign === undefined ? sayOk : replyWith(denied(`access the '${foreign.from}' key`));
}

function rangesUsedBy(plan: Plan): readonly Range[] {
  if (plan.kind !== 'ask' && plan.kind !== 'procedure') return [];
  if (plan.needsAllKeys) return [fullRange];
  const named = plan.kind === 'procedure' ? plan.keys : plan.ownKeys;
  if (named !== undefined) return named.map((key) => ({ from: key, to: keyAfter(key) }));
  return plan.kind === 'ask' && !plan.isFiltered && !plan.isRecord ? rangesOf(footprintOf(plan.command)) : [];
}
