/** Requests with a token. TOKEN-1: a token reaches only operations that name its applications, or filter by them. */
import { setTimeout as pause } from 'node:timers/promises';
import type { HttpBindings } from '@hono/node-server';
import type { Context } from 'hono';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { tokenRecheckMs } from '../core/limits.ts';
import type { PeerSecurity } from '../security/index.ts';
import { coversApp, type Token, type Tokens } from '../security/index.ts';
import { clientHostOf, publicClientOf } from './connectionOrigin.ts';
import { type Operation, reply } from './operation.ts';

type WithToken = Context<{ Variables: { token: Token | undefined } }>;

interface TokenLogin {
  readonly name: string;
  readonly secret: string;
}

/** Reads `Token NAME:SECRET`. */
export function tokenLoginIn(header = ''): TokenLogin | undefined {
  const [, name, secret] = /^token +([^:\s]+):(\S+)$/i.exec(header) ?? [];
  return name === undefined ? undefined : { name, secret: secret! };
}

/** Returns the token of a request, once its secret is checked; undefined for that of a user. */
export function tokenOf(context: Context): Token | undefined {
  return (context as WithToken).get('token');
}

/** Users may use all applications, as far as their role goes. */
export function mayUseApp(context: Context, app: string): boolean {
  const token = tokenOf(context);
  return token === undefined || coversApp(token, app);
}

/** Returns the refusal of a request that names an application; undefined if it may. `action` follows "may not". */
export function refusalOfApp(context: Context, app: string, action = 'do this'): Response | undefined {
  if (mayUseApp(context, app)) return undefined;

  const { name, apps } = tokenOf(context)!;
  return reply(`The token ${name} may not ${action}: it is only for ${apps.join(', ')}.`, 403);
}

/** Leaves out the entries of other applications. */
export function ofUsableApps<T>(
  context: Context,
  found: Result<readonly T[], string>,
  appOf: (entry: T) => string,
): Result<readonly T[], string> {
  return found.ok ? success(found.value.filter((entry) => mayUseApp(context, appOf(entry)))) : found;
}

/** Checks the token of a request and its right to the operation. The failure is the response. */
export async function admitToken(
  security: PeerSecurity,
  login: TokenLogin,
  operation: Operation | undefined,
  context: Context,
): Promise<Result<Token, Response>> {
  const { tokens } = security.services;
  const found = await tokens.find(login.name, login.secret);
  if (!found.ok) return failure(reply(`The token cannot be checked now: ${found.error}.`, 503));
  if (found.value === undefined) return failure(await refuseUnknown(security, context));

  const token = found.value;
  (context as WithToken).set('token', token);

  if (token.expiresMs <= Date.now()) {
    const day = new Date(token.expiresMs).toISOString().slice(0, 10);
    return failure(reply(`The token ${token.name} has expired on ${day}. selfman token create makes a new one.`, 401));
  }

  if (operation?.forTokens === undefined)
    return failure(reply(`The token ${token.name} may not do this: it needs the login of a user.`, 403));

  const refusal =
    operation.forTokens === 'app' ? refusalOfApp(context, appInPath(operation, context.req.path)) : undefined;
  if (refusal !== undefined) return failure(refusal);

  void endWhenRevoked(tokens, login, token, (context.env as HttpBindings).outgoing);
  return success(token);
}

/** A middleware does not get the parameters of the route. A valid name is the same before and after decoding. */
function appInPath({ route }: Operation, path: string): string {
  return path.split('/')[route.split('/').indexOf(':name')] ?? '';
}

async function refuseUnknown({ directory }: PeerSecurity, context: Context): Promise<Response> {
  const { socket } = (context.env as HttpBindings).incoming;
  const host = clientHostOf(socket);

  publicClientOf(socket)?.onFailedLogin();
  directory.report({ user: '', host, what: 'wrong token', kind: 'failedLogin' });

  await pause(directory.loginDelays.wrong(host, performance.now()));

  return reply('The system does not know this token. It may have been revoked.', 401);
}

/** TOKEN-2: a response ends with its token. It goes on while the store is unreachable, as those of users do. */
async function endWhenRevoked(
  tokens: Tokens,
  { name, secret }: TokenLogin,
  { expiresMs }: Token,
  outgoing: HttpBindings['outgoing'],
): Promise<void> {
  for (;;) {
    await pause(tokenRecheckMs, undefined, { ref: false });
    if (outgoing.writableFinished || outgoing.destroyed) return;

    const found = await tokens.find(name, secret);
    if (expiresMs <= Date.now() || (found.ok && found.value === undefined)) outgoing.destroy();
  }
}
