import { storePrefixOf } from '../../records/index.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { renderAnswer } from '../commands/render.ts';
import { userNameLengthMax } from '../limits.ts';
import { fail, type Plan, replyWith, syntaxError } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { rightsOf } from './accessCheck.ts';
import { hostOf } from './auditEvent.ts';
import { defaultUser, type UserDirectory } from './userDirectory.ts';
import { userIn, userKey } from './userRecord.ts';

const wrongPasswordText = 'WRONGPASS invalid username-password pair or user is disabled.';
const wrongPassword = fail(wrongPasswordText);
const noPasswordSet = fail(
  'ERR AUTH <password> called without any password configured for the default user. ' +
    'Are you sure your configuration is correct?',
);
const helloWithoutLogin = fail(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option ' +
    'can be used to authenticate the client and select the RESP protocol version at the same time',
);

/** A user and the password that a client gives for it. */
export interface Login {
  readonly user: string;
  readonly password: string;
}

/** AUTH [user] password. */
export function planAuth(request: Request, client: Client, context: CommandContext): Plan {
  const { users } = context;
  if (request.count > 3) return syntaxError;
  const isNamed = request.count === 3;
  const user = isNamed ? request.key(1) : defaultUser;
  if (!isNamed && (users === undefined || users.rightsOf(user)?.user.isOpen)) return noPasswordSet;
  return afterLogin({ user, password: request.key(request.count - 1) }, client, context, (reply) => reply.ok());
}

/** Replies once the client is logged in. A system without passwords has one user, which needs no password. */
export function afterLogin(
  { user, password }: Login,
  client: Client,
  { users, world, stores }: CommandContext,
  say: (reply: ReplyWriter) => void,
): Plan {
  if (stores?.accepts(user, password)) {
    return replyWith((reply) => {
      client.logIn(user, storePrefixOf(user));
      say(reply);
    });
  }

  if (users === undefined) return user === defaultUser ? replyWith(say) : wrongPassword;

  const enter = (reply: ReplyWriter): void => {
    client.logIn(user);
    client.passwordHash = users.hash(password);
    say(reply);
  };

  if (users.accepts(user, password)) return replyWith(enter);

  const refuse = (): void => users.report({ user, host: hostOf(client.remote), what: 'wrong password' });
  const delayMs = users.loginDelays.wrong(hostOf(client.remote), world.clock.monotonicMs());
  if (users.isOwn(user) || user.length > userNameLengthMax) {
    refuse();
    return { ...wrongPassword, delayMs };
  }

  // The user or the password may be new, so the stored record is checked.
  return {
    kind: 'ask',
    isRecord: true,
    delayMs,
    command: { kind: 'get', key: userKey(user) },
    renderReply: (reply, answer) => {
      if (answer.kind !== 'value' && answer.kind !== 'missing') return renderAnswer(reply, answer);
      users.learn(user, answer.kind === 'value' ? userIn(answer.value) : undefined);
      if (users.accepts(user, password)) return enter(reply);
      refuse();
      reply.error(wrongPasswordText);
    },
  };
}

/** The reply to HELLO without AUTH, which needs a client that has logged in. */
export function afterHello(client: Client, users: UserDirectory | undefined, say: (reply: ReplyWriter) => void): Plan {
  return users !== undefined && rightsOf(client, users) === undefined ? helloWithoutLogin : replyWith(say);
}
