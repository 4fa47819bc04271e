import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { run, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

/** The library that gives a program another clock. */
const library = readdirSync('/usr/lib')
  .map((folder) => join('/usr/lib', folder, 'faketime/libfaketime.so.1'))
  .find(existsSync);
/** The clock setting of each peer, in the library's format. */
const clocks = new Map<string, string>();
const peers = new SecuredPeers((name, words) => {
  const clock = [`LD_PRELOAD=${library}`, `FAKETIME=${clocks.get(name) ?? '+0'}`, 'FAKETIME_DONT_FAKE_MONOTONIC=1'];
  return ['env', [...clock, process.execPath, ...words]];
});
const names = ['a', 'b', 'c'];

beforeAll(async () => {
  await peers.begin('a', 'start', '--secure', '--name', 'a', '--data', 'a', '--new', ...peers.at(1));
  for (const [i, name] of ['b', 'c'].entries())
    await peers.begin(name, 'join', await peers.invite('a'), '--name', name, '--data', name, ...peers.at(i + 2));
  await redis('a', 'SET', 'k', 'kept');
});
afterAll(() => peers.stop());

function redis(name: string, ...words: string[]): Promise<string> {
  const host = `127.0.0.${names.indexOf(name) + 1}`;
  return peers.selfman(name, 'redis', '-h', host, '-p', String(peers.port + 1), ...words);
}

const kept = (name: string) =>
  until(`the value at ${name}`, async () =>
    (await redis(name, 'GET', 'k').catch(() => '')).includes('kept') ? true : undefined,
  );

test('two years later all peers start with no other command, and serve', async () => {
  await Promise.all(names.map((name) => peers.end(name)));
  for (const name of names) clocks.set(name, '+2y');
  await Promise.all(names.map((name) => peers.begin(name, 'start', '--data', name)));
  await kept('b');
});

test('a peer whose clock says 1970 disturbs nobody, and says what is wrong', async () => {
  await peers.end('c');
  clocks.set('c', '@1970-02-01 00:00:00');
  const late = peers.spawn('c', 'start', '--data', 'c');
  const named = async () =>
    /its clock says about 20\d\d-.*and this one 1970-02-01: set the clock/.test(peers.said('c')) || undefined;
  await until('the line about the clock', named);
  await until('the advice', async () => /The clock of this machine says 1970/.test(peers.said('c')) || undefined);
  expect(peers.said('c')).not.toContain('--unsafe');
  await kept('a');
  late.child.kill('SIGKILL');
  await new Promise((resolve) => late.child.once('exit', resolve));
  // Nearly a year ahead of the others it is a peer like any.
  clocks.set('c', '+1090d');
  await peers.begin('c', 'start', '--data', 'c');
  await kept('c');
  expect(await run('redis-cli', ['-h', '127.0.0.1', '-p', String(peers.port + 1), 'PING'])).toContain('NOAUTH');
});

test('under a clock that says 1970 no system is created, and the message names the clock', async () => {
  clocks.set('d', '@1970-02-01 00:00:00');
  for (const words of [
    ['start', '--secure', '--name', 'd', '--data', 'd', '--new', ...peers.at(4)],
    ['ca', '--new'],
  ])
    expect(await peers.outcome('d', words)).toMatchObject({
      out: '',
      errors: expect.stringMatching(/clock of this machine says 1970-02-01/),
    });
});
