import type { Command } from '../../../store/command/index.ts';
import type { CommandContext } from '../commandContext.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { askAll, type Questions } from '../commands/questions.ts';
import { renderAnswer } from '../commands/render.ts';
import { userBytesMax, userNameLengthMax, userPatternsMax, usersMax } from '../limits.ts';
import { type Failure, fail, type Plan } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { newUser, type User } from './user.ts';
import { defaultUser, type UserDirectory } from './userDirectory.ts';
import { bytesOfUser, userIn, userKey } from './userRecord.ts';
import { withRules } from './userRules.ts';

const noUsers = fail('ERR this system has no users, because it was created without TLS');

/** SETUSER name [rule ...]: creates or changes a user. */
export function planSetUser(
  request: Request,
  table: ReadonlyMap<string, CommandEntry>,
  { users }: CommandContext,
): Plan {
  if (users === undefined) return noUsers;
  return changeUser(request.key(2), request.keys(3), table, users);
}

/** Reads the record of a user and applies rules to it, in one transaction. */
function changeUser(
  name: string,
  rules: readonly string[],
  table: ReadonlyMap<string, CommandEntry>,
  users: UserDirectory,
): Plan {
  const problem = problemOfName(name, users);
  if (problem !== undefined) return problem;

  const context = { table, hash: users.hash };
  const tried = withRules(users.rightsOf(name)?.user ?? newUser(name), rules, context);
  if (!tried.ok) return fail(tried.error);

  let changed: User | undefined;
  let refusal: string | undefined;
  function* questions(): Questions {
    const key = userKey(name);
    const found = yield transaction([
      { kind: 'versions', keys: [key] },
      { kind: 'get', key },
    ]);
    if (found.kind !== 'executed') return;

    const [versions, record] = found.answers;
    const before = record?.kind === 'value' ? userIn(record.value) : undefined;
    const after = withRules(before ?? newUser(name), rules, context);
    refusal = after.ok ? tooLarge(after.value) : after.error;
    if (refusal !== undefined || !after.ok || versions?.kind !== 'versions') return;

    changed = after.value;
    const put = {
      kind: 'put',
      key,
      value: bytesOfUser(changed),
      when: { kind: 'always' },
      expiry: { kind: 'never' },
    } as const;
    yield transaction([{ ...put, returnPrevious: false }], [{ key, version: versions.versions[0]! }]);
  }

  const plan = askAll(questions(), (reply, answer) => {
    if (refusal !== undefined) return reply.error(refusal);
    if (answer.kind === 'conflict') return reply.error('ERR the user was changed at the same time, try again');
    const [written] = answer.kind === 'executed' ? answer.answers : [answer];
    if (written?.kind !== 'ok') return renderAnswer(reply, written ?? answer);
    users.learn(name, changed);
    reply.ok();
  });

  return { ...plan, isRecord: true };
}

/** CONFIG SET requirepass: sets the password of the default user, which may do everything unless ACL restricts it. */
export function setDefaultPassword(password: string, users: UserDirectory): Plan {
  if (password === '')
    return fail('ERR a system with TLS needs passwords. To let in nobody without a user, use ACL SETUSER default off');
  const hasRules = (users.rightsOf(defaultUser)?.user.commands.length ?? 0) > 0;
  const rules = ['on', 'resetpass', `>${password}`, ...(hasRules ? [] : ['allkeys', 'allchannels', 'allcommands'])];
  return changeUser(defaultUser, rules, new Map(), users);
}

/** DELUSER name [name ...]: their clients are disconnected. */
export function planDeleteUsers(request: Request, { users }: CommandContext): Plan {
  if (users === undefined) return noUsers;

  const names = request.keys(2);
  if (names.includes(defaultUser)) return fail("ERR The 'default' user cannot be removed");

  const problem = names.map((name) => problemOfName(name, users)).find((one) => one !== undefined);
  if (problem !== undefined) return problem;

  return {
    kind: 'ask',
    isRecord: true,
    command: { kind: 'delete', keys: names.map(userKey) },
    renderReply: (reply, answer) => {
      if (answer.kind === 'integer') for (const name of names) users.learn(name, undefined);
      renderAnswer(reply, answer);
    },
  };
}

function problemOfName(name: string, users: UserDirectory): Failure | undefined {
  if (users.isOwn(name)) return fail(`ERR the user '${name}' belongs to the peers and cannot be changed`);
  if (name === '' || /[\s\0:]/.test(name)) return fail("ERR Usernames can't contain spaces, colons or null characters");
  if (name.length > userNameLengthMax) return fail(`ERR the name is longer than ${userNameLengthMax} bytes`);
  const isNew = users.rightsOf(name) === undefined;
  return isNew && users.users.length >= usersMax ? fail(`ERR there are ${usersMax} users already`) : undefined;
}

function tooLarge(user: User): string | undefined {
  if (user.keys.length > userPatternsMax) return `ERR a user may have ${userPatternsMax} patterns of keys`;
  return bytesOfUser(user).length > userBytesMax ? `ERR the rules are longer than ${userBytesMax} bytes` : undefined;
}

type Transaction = Command & { readonly kind: 'transaction' };

function transaction(commands: Transaction['commands'], checks: Transaction['checks'] = []): Transaction {
  return { kind: 'transaction', checks, ranges: [], commands };
}
