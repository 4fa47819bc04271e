import { setTimeout as pause } from 'node:timers/promises';
import type { HttpBindings } from '@hono/node-server';
import type { Context, MiddlewareHandler, Next } from 'hono';
import { fullRange, type Key, keyAfter, prefixRange } from '../../../foundation/base/index.ts';
import { localUser } from '../../../foundation/security/index.ts';
import { atParameter, type LoginReport } from '../../../management/httpApi/index.ts';
import {
  type AuditEvent,
  missingPermission,
  type Permission,
  type Rights,
  type UserDirectory,
} from '../../../redis/gateway/index.ts';
import { keyOfText } from '../core/keyText.ts';
import { auditedLengthMax, loginWindowMs } from '../core/limits.ts';
import type { PeerSecurity } from '../security/index.ts';
import { actionOf } from './auditAction.ts';
import { withOutcome } from './auditOutcome.ts';
import { clientHostOf, isFromPeer, publicClientOf } from './connectionOrigin.ts';
import { type Operation, reply } from './operation.ts';
import { takeTurn } from './requestTurns.ts';
import { admitToken, tokenLoginIn, tokenOf } from './tokenAccess.ts';

type Accessed = Context<{ Variables: { rights: Rights | undefined } }>;

/** Whether the user of a request is an administrator. In a system without passwords every client is. */
export function isAdmin(context: Context): boolean {
  return (context as Accessed).get('rights')?.mayDo('admin') ?? tokenOf(context) === undefined;
}

/** Whether a request may see the output of applications. A token sees only its own applications anyway. */
export function mayReadLogs(context: Context): boolean {
  return loginReportOf(context).mayOperate;
}

/** Returns the user of a request and its rights. */
export function loginReportOf(context: Context): LoginReport {
  const rights = (context as Accessed).get('rights');
  const may = (permission: Permission): boolean => rights === undefined || !missingPermission(rights, permission);
  return {
    user: rights?.user.name ?? '',
    isSecured: rights !== undefined,
    mayWrite: rights?.mayDo('write') ?? true,
    mayOperate: may({ role: 'operate' }),
    mayAdminister: may({ role: 'admin' }),
    hasAllKeys: may({ role: 'read', keys: fullRange }),
  };
}

/** Returns the accepted login of a request; undefined in a system without passwords. */
export function loginOf(context: Context): HttpLogin | undefined {
  return (context as Accessed).get('rights') && loginIn(context.req.header('authorization'));
}

/** Says which keys the user of a request may see. */
export function usableKeys(context: Context): (key: Key) => boolean {
  const rights = (context as Accessed).get('rights');
  return (key) => rights?.mayUseKey(key) ?? true;
}

const undecidedLogin =
  'This peer does not know the password, and cannot check whether it is new: the store is unreachable. Try again, or run selfman status on a server.\n';

/** Authenticates each request, checks the permission of its operation, and writes changes and backups to the audit trail. */
export function accessControl(
  security: PeerSecurity,
  operationOf: (context: Context) => Operation | undefined,
): MiddlewareHandler {
  const { directory, services } = security;
  const rechecks = new Set<() => void>();
  directory.follow(() => {
    for (const recheck of rechecks) recheck();
  });
  return async (context, next) => {
    const operation = operationOf(context);
    if (mustHaveToken(context)) return handleWithToken(security, operation, context, next);

    // Only readers learn that a path does not exist.
    const { role = 'read', keys, mayEndLogin } = operation ?? {};
    if (role === 'open') return next();

    const login = loginIn(context.req.header('authorization'));
    if (login === undefined) return refuseLogin(context);

    const verdict = await services.users.check(login.name, login.password);
    const rights = verdict === 'accepted' ? directory.rightsOf(login.name) : undefined;
    if (rights === undefined) {
      directory.report({ user: login.name, host: hostOf(context), what: 'wrong password', kind: 'failedLogin' });
      await pause(directory.loginDelays.wrong(hostOf(context), performance.now()));
      return verdict === 'undecided' ? context.text(undecidedLogin, 503) : refuseLogin(context);
    }

    const permission = permissionOf(role, keys, context);
    const missing = missingPermission(rights, permission);
    const event = auditEventOf(login.name, operation, context);
    if (missing !== undefined) {
      if (event !== undefined) services.trail.note({ ...event, problem: 'permission' });
      return context.text(`User ${login.name} may not do this: ${missing}.\n`, 403);
    }

    (context as unknown as Accessed).set('rights', rights);
    if (!mayEndLogin) endWhenRevoked(context, rechecks, () => isAllowed(directory, login, permission));

    return event === undefined ? next() : withOutcome(context, next, services.trail.begin(event), 'permission');
  };
}

/** Whether a request names a token, or comes through the ingress. */
export function mustHaveToken({ req, env }: Context): boolean {
  const { socket } = (env as HttpBindings).incoming;
  return tokenLoginIn(req.header('authorization')) !== undefined || publicClientOf(socket) !== undefined;
}

/** Returns the refusal, or undefined after `next` has handled the request. */
async function handleWithToken(
  security: PeerSecurity,
  operation: Operation | undefined,
  context: Context,
  next: Next,
): Promise<Response | undefined> {
  const { incoming, outgoing } = context.env as HttpBindings;
  const client = publicClientOf(incoming.socket);

  if (client !== undefined && (!(await takeTurn(incoming.socket, outgoing)) || client.isBlocked)) {
    const headers = { 'retry-after': String(loginWindowMs / 1_000), connection: 'close' };
    return context.text('Too many logins from this address have failed. Try again in a minute.\n', 429, headers);
  }

  const login = tokenLoginIn(context.req.header('authorization'));
  if (login === undefined) return reply('This port accepts only tokens. selfman token create makes one.', 401);

  const token = await admitToken(security, login, operation, context);
  if (!token.ok && tokenOf(context) === undefined) return token.error;

  const { trail } = security.services;
  const event = auditEventOf(requesterOf(context), operation, context);
  if (!token.ok) {
    if (event !== undefined) trail.note({ ...event, problem: 'token' });
    return token.error;
  }

  await (event === undefined ? next() : withOutcome(context, next, trail.begin(event), 'token'));
  return undefined;
}

/** Returns undefined for a request that the audit trail leaves out. */
function auditEventOf(user: string, operation: Operation | undefined, context: Context): AuditEvent | undefined {
  if (!isAudited(operation, user, context)) return undefined;

  const { req } = context;
  const action = operation && actionOf(operation, req.path, (name) => req.query(name));
  return { user, host: hostOf(context), what: auditTextOf(operation, context), action, kind: operation?.auditKind };
}

function isAudited(operation: Operation | undefined, user: string, { req, env }: Context): boolean {
  if (!operation?.isAuditedRead) return !isRead(req.method) && !operation?.isUnaudited;

  // The peer that forwards a read has recorded it, with the address of the client.
  return user !== localUser && !isFromPeer((env as HttpBindings).incoming.socket);
}

function permissionOf(role: Permission['role'], keys: Operation['keys'], { req }: Context): Permission {
  if (keys === undefined) return { role };
  if (keys === 'all') return { role, keys: fullRange };
  const from = keyOfText(req.query(keys) ?? '');
  return { role, keys: keys === 'prefix' ? prefixRange(from) : { from, to: keyAfter(from) } };
}

function isAllowed(directory: UserDirectory, { name, password }: HttpLogin, permission: Permission): boolean {
  const rights = directory.accepts(name, password) ? directory.rightsOf(name) : undefined;
  return rights !== undefined && missingPermission(rights, permission) === undefined;
}

/** Closes the connection if the user loses the permission while the response lasts, as that of a watch does. */
function endWhenRevoked({ env }: Context, rechecks: Set<() => void>, isStillAllowed: () => boolean): void {
  const { outgoing } = env as HttpBindings;
  if (outgoing.destroyed) return;
  const recheck = (): void => void (isStillAllowed() || outgoing.destroy());
  rechecks.add(recheck);
  outgoing.once('close', () => rechecks.delete(recheck));
}

function isRead(method: string): boolean {
  return method === 'GET' || method === 'HEAD';
}

/**
 * Returns the text of a request for the audit trail. Its other parameters are left out, because they may contain keys.
 */
function auditTextOf(operation: Operation | undefined, { req }: Context): string {
  const namesPeer = !isRead(req.method) && !operation?.auditedInput?.includes(atParameter);
  const peer = req.query('peer') ?? (namesPeer ? req.query(atParameter) : undefined);
  const given = operation?.auditedInput?.filter((name) => req.query(name) !== undefined) ?? [];
  const query = given.map((name) => `${name}=${encodeURI(req.query(name)!.slice(0, auditedLengthMax))}`).join('&');

  return `${req.method} ${req.path}${query && `?${query}`}${peer === undefined ? '' : ` ${peer}`}`;
}

/** Returns the sender of a request, for a sentence: its user, or without passwords its address. */
export function requesterOf(context: Context): string {
  const token = tokenOf(context);
  if (token !== undefined) return `token ${token.name}`;

  const isChecked = (context as Accessed).get('rights') !== undefined;
  return isChecked ? `user ${loginIn(context.req.header('authorization'))?.name}` : `an operator at ${hostOf(context)}`;
}

/** The address from which a request comes. */
function hostOf({ env }: Context): string {
  return clientHostOf((env as HttpBindings).incoming.socket);
}

function refuseLogin(context: Context): Response {
  const text = 'Log in with the name and password of a user. selfman user add makes one.\n';
  return context.text(text, 401, { 'www-authenticate': 'Basic realm="selfman", charset="UTF-8"' });
}

export interface HttpLogin {
  readonly name: string;
  readonly password: string;
}

/** `Basic` as browsers send it, or `Bearer USER:PASSWORD`. */
function loginIn(header = ''): HttpLogin | undefined {
  const [, scheme = '', credentials = ''] = /^(\w+) +(\S+)$/.exec(header) ?? [];
  const text = scheme.toLowerCase() === 'basic' ? Buffer.from(credentials, 'base64').toString() : credentials;
  const at = text.indexOf(':');
  return at < 0 || !/^(basic|bearer)$/i.test(scheme)
    ? undefined
    : { name: text.slice(0, at), password: text.slice(at + 1) };
}
