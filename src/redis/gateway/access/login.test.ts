import { createHash } from 'node:crypto';
import { beforeEach, expect, test } from 'vitest';
import { type TestClient, TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { setUserCommand, userInLine } from '../../../management/httpApi/index.ts';
import { loginBytesMax, loginMsMax } from '../limits.ts';
import { newUser, roleOfRules, roles, rulesOfRole } from './user.ts';
import { UserDirectory } from './userDirectory.ts';

const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
const everything = { isOn: true, commands: ['+@all'], keys: ['*'], channels: ['*'] };

let gateway: TestGateway;
let users: UserDirectory;
let admin: TestClient;

beforeEach(() => {
  users = new UserDirectory(hash, { ...newUser('selfman'), ...everything, passwords: [hash('root')] });
  gateway = new TestGateway(undefined, users);
  admin = gateway.connect();
  expect(said(admin, 'AUTH selfman root')).toBe('+OK');
});

/** The reply to a command. */
function said(client: TestClient, line: string): string {
  client.send(`${line}\r\n`);
  return client.replies().replace(/\r\n$/, '');
}

test('without a login nothing but a login is answered', () => {
  const client = gateway.connect();
  const lines = ['GET k', 'PING', 'MULTI', 'INFO', 'HELLO 3', 'CLIENT LIST', 'FOO'];
  expect(lines.map((line) => said(client, line).slice(0, 8))).toEqual([
    ...['-NOAUTH ', '-NOAUTH ', '-NOAUTH ', '-NOAUTH ', '-NOAUTH ', '-NOAUTH '],
    '-ERR unk',
  ]);
  expect(said(client, 'AUTH selfman wrong')).toBe('-WRONGPASS invalid username-password pair or user is disabled.');
  expect(said(client, 'AUTH root')).toMatch(/^-WRONGPASS /);
  expect(said(client, 'QUIT')).toBe('+OK');
});

test('a client that has not logged in is disconnected when it sends much', () => {
  const client = gateway.connect();
  client.send(`*2\r\n$4\r\nAUTH\r\n$${2 * loginBytesMax}\r\n${'x'.repeat(loginBytesMax + 100)}`);
  expect(client.isClosed).toBe(true);
});

test('a client that does not log in in time is disconnected', () => {
  const client = gateway.connect();

  gateway.pass(loginMsMax);
  expect([client.isClosed, admin.isClosed]).toEqual([true, false]);
});

test('no timer keeps a closed connection in memory', () => {
  const before = gateway.timers;
  const client = gateway.connect();
  client.send('AUTH selfman wrong\r\n'.repeat(20));
  expect(gateway.timers).toBeGreaterThan(before + 1);

  gateway.hangUp(2);
  expect(gateway.timers).toBe(before);
});

test('the rules of a user apply as soon as it is created', () => {
  expect(said(admin, 'ACL SETUSER app on >secret ~app:* +@read +@write -del')).toBe('+OK');
  const app = gateway.connect();
  expect(said(app, 'HELLO 2 AUTH app secret')).toMatch(/^\*16/);
  expect(said(app, 'SET app:1 x')).toBe('+OK');
  expect(said(app, 'GET other')).toBe('-NOPERM No permissions to access a key');
  expect(said(app, 'DEL app:1')).toBe("-NOPERM User app has no permissions to run the 'del' command");
  expect(said(app, 'CONFIG GET save')).toBe("-NOPERM User app has no permissions to run the 'config|get' command");
  expect(said(admin, 'ACL SETUSER app +del')).toBe('+OK');
  expect(said(app, 'DEL app:1')).toBe(':1');
});

test('keys count wherever they stand in a command, and lists show only those that a user may use', () => {
  said(admin, 'MSET app:1 a app:2 b other c');
  said(admin, 'ACL SETUSER app on nopass ~app:* +@all');
  const app = gateway.connect();
  expect(said(app, 'AUTH app any')).toBe('+OK');
  const refused = [
    'MSET app:1 x other y',
    'RENAME app:1 other',
    'SINTERSTORE other 1 app:1',
    'ZUNION 2 app:1 other',
    'SELFMAN RANGE a z',
    'SELFMAN RANGE "" ""',
    'FLUSHALL',
    'WATCH other',
  ];
  for (const line of refused) expect(said(app, line), line).toBe('-NOPERM No permissions to access a key');
  expect(said(app, 'KEYS *')).toBe('*2\r\n$5\r\napp:1\r\n$5\r\napp:2');
  expect(said(app, 'SCAN 0')).toBe('*2\r\n$1\r\n0\r\n*2\r\n$5\r\napp:1\r\n$5\r\napp:2');
  expect(said(app, 'SELFMAN RANGE app: app;')).toMatch(/^\*4/);
  expect(said(admin, 'GET other')).toBe('$1\r\nc');
});

test('CONFIG SET requirepass gives a password to clients that name no user', () => {
  const client = gateway.connect();
  expect(said(client, 'AUTH secret')).toMatch(/^-/);
  expect(said(admin, 'CONFIG SET requirepass ""')).toMatch(/^-ERR a system with TLS needs passwords/);
  expect(said(admin, 'CONFIG SET requirepass secret')).toBe('+OK');
  expect(said(client, 'GET k')).toMatch(/^-NOAUTH/);
  expect(said(client, 'AUTH secret')).toBe('+OK');
  expect(said(client, 'SET k v')).toBe('+OK');
  said(admin, 'ACL SETUSER default -@write');
  expect(said(admin, 'CONFIG SET requirepass other')).toBe('+OK');
  expect(said(client, 'SET k v')).toMatch(/^-NOPERM/);
});

test('a denied command spoils its transaction', () => {
  said(admin, 'ACL SETUSER app on nopass ~app:* +@all');
  const app = gateway.connect();
  said(app, 'AUTH app any');
  said(app, 'MULTI');
  said(app, 'SET app:1 x');
  expect(said(app, 'SET other x')).toMatch(/^-NOPERM/);
  expect(said(app, 'EXEC')).toMatch(/^-EXECABORT/);
});

test('a right that is taken away counts for commands that wait for EXEC', () => {
  said(admin, 'ACL SETUSER app on nopass ~* +@all');
  const app = gateway.connect();
  said(app, 'AUTH app any');
  for (const line of ['MULTI', 'SET app:1 x', 'FLUSHALL']) said(app, line);
  said(admin, 'ACL SETUSER app -flushall');
  expect(said(app, 'EXEC')).toBe("-NOPERM User app has no permissions to run the 'flushall' command");
  expect(said(app, 'GET app:1')).toBe('$-1');
});

test('changes of users and failed logins are reported without secrets', () => {
  const events: string[] = [];
  users.watch(({ user, host, what }) => events.push(`${user} ${host} ${what}`));
  said(admin, 'ACL SETUSER app on >secret ~app:* +@all');
  const app = gateway.connect();
  for (const line of ['AUTH app wrong', 'AUTH unknown y', 'AUTH app secret', 'SET app:1 x', 'FLUSHALL'])
    said(app, line);
  expect(events).toEqual([
    'selfman 127.0.0.1 ACL SETUSER app',
    'app 127.0.0.1 wrong password',
    ' 127.0.0.1 wrong password',
    'app 127.0.0.1 FLUSHALL',
  ]);
});

test('a command is reported with its action, and with its refusal', () => {
  said(admin, 'ACL SETUSER app on >secret ~app:* +@all -monitor');
  const app = gateway.connect();
  const events: unknown[] = [];
  users.watch(({ action, problem }) => events.push([action, problem]));

  for (const line of ['FLUSHALL', 'AUTH app secret', 'MONITOR', 'ACL SETUSER x +nothing', 'ACL DELUSER x'])
    said(app, line);

  expect(events).toEqual([
    ['watch all Redis commands', 'permission'],
    ['add or change the user x', 'invalid'],
    ['remove the user x', undefined],
  ]);
});

test.each(roles)('the role %s is found in the list of users, until its rules change', (role) => {
  const listedRole = () => {
    const line = said(admin, 'ACL LIST')
      .split('\r\n')
      .find((one) => one.startsWith('user app '));
    return roleOfRules(userInLine(line!).rules);
  };

  said(admin, setUserCommand('app', 'secret', 'app:*', rulesOfRole[role]).join(' '));
  expect(listedRole()).toBe(role);

  said(admin, 'ACL SETUSER app -get');
  expect(listedRole()).toBeUndefined();
});

test('clients of a user that is removed or turned off are disconnected, and RESET logs out', () => {
  const clients = ['one', 'two'].map((name) => {
    said(admin, `ACL SETUSER ${name} on nopass ~* +@all`);
    const client = gateway.connect();
    said(client, `AUTH ${name} any`);
    return client;
  });
  expect(said(admin, 'ACL DELUSER one none')).toBe(':1');
  expect(said(admin, 'ACL SETUSER two off')).toBe('+OK');
  expect(clients.map(({ isClosed }) => isClosed)).toEqual([true, true]);
  expect(said(admin, 'RESET')).toBe('+RESET');
  expect(said(admin, 'GET k')).toMatch(/^-NOAUTH/);
});
