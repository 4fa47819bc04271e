import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Peer } from '../../dist/peer/process/index.js';
import { exchange } from '../../src/cli/transfer/redisConnection.ts';
import { bareReply } from '../../src/cli/transfer/redisReply.ts';
import { splitAddress } from '../../src/foundation/base/index.ts';
import { localPassword } from '../../src/foundation/security/index.ts';
import type { AuditReport } from '../../src/management/httpApi/index.ts';
import type { PeerServices } from '../../src/peer/process/http/operation.ts';
import { routes } from '../../src/peer/process/httpServer/httpRoutes.ts';
import { commandTable } from '../../src/redis/gateway/commands/commandTable.ts';
import { type Role, roles, rulesOfRole } from '../../src/redis/gateway/index.ts';
import { ChangeFeed } from '../../src/store/router/index.ts';
import { hangMs } from '../fixtures/hangLimit.ts';
import { httpRequests } from './permissions/httpRequests.ts';
import { redisRequests } from './permissions/redisRequests.ts';

/* Every HTTP route and every Redis command, at a real peer, with each role, with and without a limit on keys. */

interface TestUser {
  readonly name: string;
  readonly role: Role | undefined;
  readonly isLimited: boolean;
}

const users: readonly TestUser[] = [
  { name: 'pinger', role: undefined, isLimited: false },
  ...roles.flatMap((role) =>
    [false, true].map((isLimited) => ({ name: isLimited ? `${role}-shop` : role, role, isLimited })),
  ),
];
/** In the name and the value of a key of others, and in a bound of a cell. No response to a limited user may have it. */
const marker = 'classified';
const library = `#!lua name=roles
redis.register_function{ function_name = 'f', callback = function() return 1 end, flags = { 'no-writes' } }`;
const data = mkdtempSync(join(tmpdir(), 'selfman-permissions-'));
const wait = { timeout: hangMs };
let peer: Peer;
let ownLogin: readonly [string, string];

/** The replies to commands on a new connection, as text. Errors begin with a dash. */
async function redis(
  [user, password]: readonly [string, string],
  ...commands: (readonly string[])[]
): Promise<string[]> {
  const socket = connect(splitAddress(peer.redis));
  const [, ...replies] = await exchange(socket, [['AUTH', user, password], ...commands]).finally(() =>
    socket.destroy(),
  );
  return replies.map((reply) => `${reply.kind === 'error' ? '-' : ''}${bareReply(reply)}`);
}

function http([user, password]: readonly [string, string], method: string, path: string): Promise<Response> {
  const body = method === 'GET' ? {} : { body: '{"invalid": true}' };
  const headers = user === '' ? {} : { authorization: `Bearer ${user}:${password}` };
  return fetch(`http://${peer.http}${path}`, { method, headers, ...body });
}

/** The whole body; of an event stream its beginning. */
async function bodyOf(response: Response): Promise<string> {
  if (response.headers.get('content-type') !== 'text/event-stream') return response.text();
  const reader = response.body!.getReader();
  const { value } = await reader.read();
  await reader.cancel();
  return Buffer.from(value!).toString();
}

function addUser({ name, role, isLimited }: TestUser): Promise<string[]> {
  const rules = role === undefined ? ['+ping'] : rulesOfRole[role];
  return redis(ownLogin, ['ACL', 'SETUSER', name, 'on', '>secret', '&*', isLimited ? '~shop:*' : '~*', ...rules]);
}

const has = ({ role }: TestUser, needed: Role): boolean =>
  role !== undefined && roles.indexOf(role) >= roles.indexOf(needed);

beforeAll(async () => {
  peer = await Peer.start({ name: 'a', data, secure: true, redis: '127.0.0.1:0', http: '127.0.0.1:0' });
  ownLogin = ['selfman', localPassword(JSON.parse(readFileSync(join(data, 'keys.json'), 'utf8')))];
  for (const user of users) await vi.waitFor(async () => expect(await addUser(user)).toEqual(['OK']), wait);
  for (const path of ['/hold?', `/split?key=${marker}:m`, `/replicas?prefix=${marker}:&n=1`])
    await vi.waitFor(async () => expect((await http(ownLogin, 'POST', path)).status).toBe(200), wait);
  await vi.waitFor(
    async () => expect(await (await http(ownLogin, 'GET', '/status')).text()).toContain(`${marker}:m`),
    wait,
  );
});

afterAll(async () => {
  await peer?.stop();
  rmSync(data, { recursive: true });
});

test('every route and every command has an entry', () => {
  const known = routes({} as PeerServices, { told: new Set(), isOpen: true }).routes.filter(
    ({ method }) => method !== 'ALL',
  );
  const names = [...new Set(known.map(({ method, path }) => `${method} ${path}`))].sort();
  expect(Object.keys(httpRequests).sort()).toEqual(names);
  expect([...new Set(redisRequests.map(({ words }) => words[0]))].sort()).toEqual([...commandTable.keys()].sort());
});

test('only users who may set the policy can read its URLs, here or in other reports', async () => {
  const headers = { authorization: `Bearer ${ownLogin.join(':')}` };
  const setPolicy = (body: string) => fetch(`http://${peer.http}/policy`, { method: 'PUT', headers, body });
  expect((await setPolicy(`alerts.webhook: http://${peer.http}/hush`)).status).toBe(200);

  const paths = [
    '/policy',
    '/policy?text',
    '/status',
    '/overview',
    '/metrics',
    '/audit',
    '/decisions',
    '/loops',
    '/components',
  ];
  for (const user of users) {
    const readable: string[] = [];
    for (const path of paths)
      if ((await bodyOf(await http([user.name, 'secret'], 'GET', path))).includes('hush')) readable.push(path);

    const maySet = has(user, 'operate') && !user.isLimited;
    expect(readable, user.name).toEqual(maySet ? expect.arrayContaining(['/policy', '/policy?text']) : []);
  }

  await setPolicy('alerts: none');
});

test('every subcommand has an entry', async () => {
  for (const family of new Set(redisRequests.filter(({ name }) => name.includes('|')).map(({ words }) => words[0]!))) {
    const [help = ''] = await redis(ownLogin, [family, 'HELP']);
    const named = [...help.matchAll(/^[A-Z-]+$/gm)].map(([part]) => `${family}|${part.toLowerCase()}`);
    expect(named.length).toBeGreaterThan(1);
    expect(named.filter((name) => !name.endsWith('|help') && !redisRequests.some((one) => one.name === name))).toEqual(
      [],
    );
  }
});

test('without a login, or with a wrong password, only the open routes answer', async () => {
  for (const [route, [role]] of Object.entries(httpRequests)) {
    const [method, path] = route.split(' ');
    expect([route, (await http(['', ''], method!, path!)).status]).toEqual([route, role === 'open' ? 200 : 401]);
  }
  expect((await http(['admin', 'wrong'], 'GET', '/status')).status).toBe(401);
});

test('the audit trail has the backups that users download', async () => {
  const login = ['operate', 'secret'] as const;
  for (const path of ['/backup-file', '/backup?cell=1']) await (await http(login, 'GET', path)).arrayBuffer();
  await vi.waitFor(async () => {
    const trail = (await (await http(ownLogin, 'GET', '/audit')).json()) as AuditReport[];
    const reads = trail
      .filter(({ what, problem }) => what.startsWith('GET') && problem !== 'permission')
      .map(({ user, what }) => `${user}: ${what}`);
    expect(reads.sort()).toEqual(['operate: GET /backup', 'operate: GET /backup-file']);
  }, wait);
});

test('the audit trail marks the requests that are refused', async () => {
  for (const login of [['read', 'secret'] as const, ownLogin])
    await (await http(login, 'POST', '/tokens/empty')).arrayBuffer();

  await vi.waitFor(async () => {
    const trail = (await (await http(ownLogin, 'GET', '/audit?limit=500')).json()) as AuditReport[];

    expect(trail).toContainEqual(expect.objectContaining({ user: 'read', problem: 'permission' }));
    expect(trail).toContainEqual(expect.objectContaining({ what: 'POST /tokens/empty', problem: 'invalid' }));
  }, wait);
});

describe.each(users)('user $name', (user) => {
  const login = [user.name, 'secret'] as const;

  test('over HTTP', async () => {
    await redis(ownLogin, ['SET', `${marker}:1`, marker]);
    for (const [route, [role, keys, query, status]] of Object.entries(httpRequests)) {
      for (const key of keys === 'named' ? ['shop:1', 'other:1'] : ['']) {
        const [method, path] = route.split(' ');
        const response = await http(login, method!, `${path!.replaceAll(':', '')}?${query.replace('K', key)}`);
        const body = await bodyOf(response);
        const lacksRole = role !== 'open' && !has(user, role);
        const lacksKeys = user.isLimited && (keys === 'all' || key === 'other:1');
        expect([route, key, response.status]).toEqual([route, key, lacksRole || lacksKeys ? 403 : status]);
        const lack = lacksRole ? `the role ${role}` : `access to ${keys === 'all' ? 'all' : 'these'} keys`;
        if (lacksRole || lacksKeys) expect(body).toBe(`User ${user.name} may not do this: it needs ${lack}.\n`);
        // An administrator can lift its own limit, and the audit trail is for administrators.
        if (user.isLimited && role !== 'admin') expect(body, route).not.toContain(marker);
      }
    }
  });

  test('over the Redis protocol', async () => {
    for (const { name, words, role, needsAllKeys } of redisRequests) {
      for (const key of words.includes('K') ? [`shop:${name}`, `other:${name}`] : ['']) {
        if (user.isLimited && key === '') await redis(ownLogin, ['SET', `${marker}:1`, marker]);
        if (name.startsWith('fcall')) await redis(ownLogin, ['FUNCTION', 'LOAD', 'REPLACE', library]);
        const request = words.map((word) => word.replace(/^K(?=[2z]?$)/, key).replace('USER', user.name));
        const [reply] = await redis(login, request);
        const isAlways = ['auth', 'hello', 'quit', 'reset'].includes(name) || name === 'ping';
        const lacksKeys = user.isLimited && (needsAllKeys || key.startsWith('other:'));
        const expected =
          !isAlways && !has(user, role)
            ? name === 'selfman|call'
              ? expect.stringContaining(`user ${user.name} has no permission to run the '${name}' command`)
              : `-NOPERM User ${user.name} has no permissions to run the '${name}' command`
            : lacksKeys
              ? name.startsWith('function')
                ? '-NOPERM only a user with the right to all keys may change functions'
                : '-NOPERM No permissions to access a key'
              : name === 'selfman|outcome'
                ? expect.stringMatching(/^-ERR invalid id .* that this user got$/)
                : expect.not.stringMatching(/^-(NOPERM|NOAUTH|ERR (wrong number|syntax|unknown))/);
        expect([request, reply]).toEqual([request, expected]);
        if (user.isLimited) expect(reply, name).not.toContain(marker);
      }
    }
  });
});

describe('a watch', () => {
  const tokenFor = (...ranges: (readonly [from: string, to: string | undefined])[]): string => {
    const feed = new ChangeFeed(ranges.map(([from, to]) => ({ from, to, since: { index: 0, offset: 0 } })));
    return Buffer.from(feed.token).toString('hex');
  };
  const reserved = `${'\xff'.repeat(1024)}user/`;

  test.each([
    ['read-shop', 'shop:', tokenFor([`${marker}:`, `${marker};`])],
    ['read-shop', 'shop:', tokenFor(['', undefined])],
    ['read-shop', 'shop:', tokenFor(['shop:', 'shop;'], ['a', 'd'])],
    ['read-shop', 'shop:', tokenFor(['shop:', 'shop:5'])],
    ['read', '', tokenFor([reserved, undefined])],
    ['read', '', tokenFor(['', `${reserved}z`])],
    ['read', '', `${tokenFor(['', undefined])}.0123456789abcdef`],
  ])('of user %s for "%s" refuses a token of other keys or of another system (%#)', async (user, prefix, token) => {
    const response = await http([user, 'secret'], 'GET', `/watch?prefix=${prefix}&resume=${token}`);
    expect([response.status, await bodyOf(response)]).toEqual([400, expect.stringContaining('resume token')]);
  });

  test('continues with its own token, which names the system', async () => {
    const login = ['read-shop', 'secret'] as const;
    const read = async (query: string, wanted: RegExp): Promise<string> => {
      let text = '';
      for await (const chunk of (await http(login, 'GET', `/watch?prefix=shop:${query}`)).body!) {
        text += Buffer.from(chunk);
        if (wanted.test(text)) break;
      }
      return wanted.exec(text)![1]!;
    };
    const token = await read('', /id: (.*)\n/);
    expect(token.split('.')[1]).toBe((await peer.status()).systemId);
    await redis(ownLogin, ['SET', 'shop:watched', '1']);
    expect(await read(`&resume=${token}`, /"key":"(.*?)"/)).toBe('shop:watched');
  });

  test.each([
    ['is removed', ['DELUSER', 'watcher']],
    ['is turned off', ['SETUSER', 'watcher', 'off']],
    ['loses the keys', ['SETUSER', 'watcher', 'resetkeys', '~other:*']],
  ])('ends when its user %s', async (_, change) => {
    await addUser({ name: 'watcher', role: 'read', isLimited: true });
    const response = await http(['watcher', 'secret'], 'GET', '/watch?prefix=shop:');
    expect(response.status).toBe(200);
    const ended = expect(response.text()).rejects.toThrow('terminated');
    await redis(ownLogin, ['ACL', ...change]);
    await ended;
  });
});
