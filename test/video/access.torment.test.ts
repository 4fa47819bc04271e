import { mkdirSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { outcomeOf } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';
import { makeClip, playedTracks } from './sources.ts';

const peers = new SecuredPeers();
const http = `https://127.0.0.1:${peers.port + 2}`;
const changes = [
  ['PUT', '/tv/other'],
  ['PUT', '/tv/other/upload?id=0123456789abcdef&offset=0'],
  ['POST', '/tv/talk/stop'],
  ['POST', '/tv/talk/start'],
  ['DELETE', '/tv/talk'],
] as const;
let clip = '';
let ca = '';
let page = '';

beforeAll(async () => {
  await peers.begin(
    'a',
    'start',
    '--secure',
    '--name',
    'a',
    '--data',
    'a',
    '--new',
    ...peers.at(1),
    '--ingress',
    '127.0.0.1:0',
  );
  clip = await makeClip(peers.folder, 'talk.mp4', 1);
  page = /^Watch: (.*)$/m.exec(await peers.selfman('a', 'tv', 'publish', clip))![1]!;
  ca = await peers.selfman('a', 'ca');
});

afterAll(() => peers.stop());

/** Returns a client on a machine without a peer. With `rights` it has logged in as a new user. */
async function clientOf(name: string, rights: readonly string[]) {
  const cwd = join(peers.folder, name);
  mkdirSync(cwd);
  const selfman = (words: readonly string[], input = '') =>
    outcomeOf(process.execPath, [program, ...words], { cwd, input, env: { ...process.env, XDG_CONFIG_HOME: cwd } });
  let auth: string | undefined;
  if (rights.length > 0) {
    const printed = await peers.selfman('a', 'user', 'add', name, ...rights);
    auth = /rediss:\/\/(\S+)@/.exec(printed)![1];
    expect((await selfman(['login'], /selfman login \S+/.exec(printed)![0])).code).toBe(0);
  }
  const statusOf = (method: string, path: string) =>
    new Promise((resolve, reject) => {
      const options = { method, auth, ca, checkServerIdentity: () => undefined };
      request(`${http}${path}`, options, (response) => resolve(response.resume().statusCode))
        .on('error', reject)
        .end();
    });
  return { statusOf, tv: (...words: string[]) => selfman(['tv', ...words, '--http', http]) };
}

test.each([
  ['anonymous', [], 401, 401, /needs a login/],
  ['reader', ['--role', 'read'], 200, 403, /operate/],
  ['limited', ['--role', 'write', '--keys', 'shop:*'], 200, 403, /operate/],
])('the client %s changes no stream', async (name, rights, listStatus, changeStatus, reason) => {
  const { statusOf, tv } = await clientOf(name, rights);
  const code = listStatus === 200 ? 1 : 3;
  expect(await statusOf('GET', '/tv')).toBe(listStatus);
  for (const [method, path] of changes) expect(await statusOf(method, path), path).toBe(changeStatus);
  expect((await tv('list')).code).toBe(listStatus === 200 ? 0 : code);
  const commands = [
    ['publish', '--test'],
    ['publish', clip, '--name', 'other'],
    ...['stop', 'start', 'remove'].map((one) => [one, 'talk']),
  ];
  for (const words of commands)
    expect(await tv(...words), words.join(' ')).toMatchObject({ code, errors: expect.stringMatching(reason) });
  expect(JSON.parse(await peers.selfman('a', 'tv', 'list', '--json'))).toMatchObject([
    { name: 'talk', state: 'ready' },
  ]);
});

test('a viewer needs no login, and an operator needs no access to keys', async () => {
  expect(await playedTracks(page)).toEqual(['video', 'audio']);
  const { tv } = await clientOf('operator', ['--role', 'operate', '--keys', 'shop:*']);
  expect((await tv('publish', clip, '--name', 'other')).out).toContain('other: 1 s, stored on a');
  for (const action of ['stop', 'start', 'remove']) expect((await tv(action, 'other')).code).toBe(0);
});
