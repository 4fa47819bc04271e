import { storePrefixOf } from '../../../store/records/index.ts';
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
  if (request.count > 3) return planBinding(request, client, context);

  const isNamed = request.count === 3;
  const user = isNamed ? request.key(1) : defaultUser;
  const isOpen =
    client.boundPassword === undefined
      ? users === undefined || users.rightsOf(user)?.user.isOpen
      : client.boundPassword === '';
  if (!isNamed && isOpen) return noPasswordSet;
  return afterLogin({ user, password: request.key(request.count - 1) }, client, context, (reply) => reply.ok());
}

/** AUTH store password bound-password: a runner binds a connection to a store before it hands it to a container. */
function planBinding(request: Request, client: Client, { stores }: CommandContext): Plan {
  const user = request.key(1);
  const password = request.key(3);
  if (request.count > 4 || client.boundPassword !== undefined || !stores?.accepts(user, request.key(2)))
    return syntaxError;

  return replyWith((reply) => {
    client.logIn(user, storePrefixOf(user));
    client.boundPassword = password;
    client.isLoggedIn = false;
    reply.ok();
  });
}

function afterBoundLogin({ user, password }: Login, client: Client, say: (reply: ReplyWriter) => void): Plan {
  const isKnown = user === defaultUser || user === client.user;
  if (!isKnown || (client.boundPassword !== '' && client.boundPassword !== password)) return wrongPassword;

  return replyWith((reply) => {
    client.isLoggedIn = true;
    say(reply);
  });
}

/** Replies once the client is logged in. A system without passwords has one user, which needs no password. */
export function afterLogin(
  { user, password }: Login,
  client: Client,
  { users, world, stores }: CommandContext,
  say: (reply: ReplyWriter) => void,
): Plan {
  if (client.boundPassword !== undefined) return afterBoundLogin({ user, password }, client, say);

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

  const refuse = (): void =>
    users.report({ user, host: hostOf(client.remote), what: 'wrong password', kind: 'failedLogin' });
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
  if (client.mustLogIn) return helloWithoutLogin;
  return users !== undefined && rightsOf(client, users) === undefined ? helloWithoutLogin : replyWith(say);
}
