import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { problems, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { simulatedRedis } from '../../../../test/fixtures/store/simulatedRedis.ts';
import { encodeCommands } from '../../resp/index.ts';
import { newUser, rulesOfRole } from '../access/user.ts';
import { UserDirectory } from '../access/userDirectory.ts';
import { librariesOfPayload, payloadOfLibraries } from './libraryPayload.ts';

const libraryOf = (body, main = '') =>
  `#!lua name=lib\n${main}\nredis.register_function('f', function(keys, args) ${body} end)`;
const load = (body, main) => ['FUNCTION', 'LOAD', 'REPLACE', libraryOf(body, main)];

function said(gateway, client, ...words) {
  client.sendBytes(encodeCommands([words]));
  gateway.pass(300);
  return client.replies().replaceAll('\r\n', ' ').trim();
}

test('SCRIPT-10: after a load is answered, no peer runs the old code', () => {
  const system = servingSystem(1);
  const clients = [0, 1, 2].map((peer) => simulatedRedis(system, peer));
  expect(clients[1].call('FCALL f 0')).toBe('-ERR Function not found');

  for (let version = 1; version <= 6; version++) {
    expect(clients[version % 3].call(load(`return ${version}`))).toBe('lib');
    for (const client of clients) expect(client.call('FCALL f 0')).toBe(version);
  }

  expect(clients[0].pipeline('FUNCTION DELETE lib', 'FCALL f 0')).toEqual(['OK', '-ERR Function not found']);
  expect(problems(system)).toEqual([]);
});

test('libraries that many clients of all peers load at the same time are all kept', () => {
  const system = servingSystem(2);
  const clients = Array.from({ length: 60 }, (_, i) => simulatedRedis(system, i % 3));

  for (const [i, client] of clients.entries())
    client.send(['FUNCTION', 'LOAD', `#!lua name=l${i}\nredis.register_function('f${i}', function() return ${i} end)`]);

  expect(clients.flatMap((client) => client.take(1))).toEqual(clients.map((_, i) => `l${i}`));
  expect(clients[0].pipeline('MULTI', 'FCALL f0 0', 'FCALL f59 0', 'EXEC')[3]).toEqual([0, 59]);
});

test('the libraries of one payload share a budget and a size', () => {
  const errorOf = (main) =>
    librariesOfPayload(payloadOfLibraries(Array(200).fill({ code: libraryOf('', main) }))).error;

  expect(errorOf('for i = 1, 1500000 do end')).toContain('FUNCTION LOAD timeout');
  expect(errorOf(`--${'x'.repeat(30_000)}`)).toContain('would take more than');
});

test.each([
  ["redis.call('set', 'a', 1)", 'commands cannot be called while a library is loaded'],
  ['while true do end', 'FUNCTION LOAD timeout'],
  ["redis.register_function('F', print)", "nonexistent global variable 'print'"],
  ["redis.register_function('F', next)", 'Function already exists in the library'],
  ["redis.register_function{function_name='g', callback=next, flags={'fast'}}", 'unknown flag given'],
  ['for', 'Error compiling function: user_function:3'],
])('a library with %s is refused', (main, error) => {
  const gateway = new TestGateway().upgrade();
  const client = gateway.connect();

  expect(said(gateway, client, ...load('', main))).toContain(error);
  expect(said(gateway, client, 'FUNCTION', 'LIST')).toBe('*0');
});

test('a call keeps nothing for the next one, and a library is no script', () => {
  const gateway = new TestGateway().upgrade();
  const client = gateway.connect();
  const words = load('calls = calls + 1 return calls', 'local calls = 0');
  const sha = createHash('sha1').update(words.at(-1)).digest('hex');

  said(gateway, client, ...words);
  expect([1, 2].map(() => said(gateway, client, 'FCALL', 'f', '0'))).toEqual([':1', ':1']);
  expect(said(gateway, client, 'EVALSHA', sha, '0')).toMatch(/^-NOSCRIPT/);
});

test('only a writer with all keys changes libraries, and a function has the rights of its caller', () => {
  const passwords = ['secret'];
  const userOf = (name, role, keys) => ({ ...newUser(name), isOn: true, passwords, commands: rulesOfRole[role], keys });
  const users = new UserDirectory((password) => password, newUser('selfman'));
  users.replaceAll([
    userOf('owner', 'write', ['*']),
    userOf('tenant', 'write', ['t:*']),
    userOf('reader', 'read', ['*']),
  ]);

  const gateway = new TestGateway(undefined, users).upgrade();
  const as = (user, ...words) => {
    const client = gateway.connect();
    said(gateway, client, 'AUTH', user, 'secret');
    return said(gateway, client, ...words);
  };

  expect(as('owner', ...load("return redis.call('incr', args[1])"))).toBe('$3 lib');
  for (const user of ['tenant', 'reader'])
    for (const words of [load(''), ['FUNCTION', 'FLUSH'], ['FUNCTION', 'DELETE', 'lib'], ['FUNCTION', 'RESTORE', 'x']])
      expect(as(user, ...words)).toMatch(/^-NOPERM/);

  expect(as('tenant', 'FCALL', 'f', '0', 't:1')).toBe(':1');
  expect(as('tenant', 'FCALL', 'f', '0', 'other')).toContain('ACL failure in script');
  expect(as('reader', 'FCALL', 'f', '0', 't:1')).toMatch(/^-NOPERM/);
});
