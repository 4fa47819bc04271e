import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { commandsBytesMax, commandsMax } from '../../../management/httpApi/index.ts';
import { Peer } from '../peer.ts';
import { cutStringBytes } from './limits.ts';

const data = mkdtempSync(join(tmpdir(), 'selfman-console-'));
let peer: Peer;

beforeAll(async () => {
  peer = await Peer.start({ name: 'a', data, redis: '127.0.0.1:0', http: '127.0.0.1:0' });
});

afterAll(async () => {
  await peer?.stop();
  rmSync(data, { recursive: true });
});

async function send(path: string, body?: unknown): Promise<[status: number, text: string]> {
  const response = await fetch(
    `http://${peer.http}${path}`,
    body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) },
  );
  return [response.status, await response.text()];
}

test('commands keep their bytes, and each gets its reply or its error', async () => {
  const [, text] = await send('/commands', [
    ['SET', 'k\xff', '\0\r\n\xfe'],
    ['GET', 'k\xff'],
    ['GET', 'none'],
    ['HLEN', 'k\xff'],
  ]);
  expect(JSON.parse(text)).toEqual(['OK', '\0\r\n\xfe', null, { error: expect.stringMatching(/^WRONGTYPE/) }]);
});

test.each([
  [[], 400, 'Invalid body'],
  [[[]], 400, 'Invalid body'],
  [[['GET', 1]], 400, 'Invalid body'],
  [[['GET', '€']], 400, 'Invalid body'],
  [Array(commandsMax + 1).fill(['GET', 'a']), 400, 'Invalid body'],
  [
    [
      ['GET', 'a'],
      ['blpop', 'a', '0'],
    ],
    400,
    'The command blpop is not available here.',
  ],
  [[['eval', 'return 1', '0']], 400, 'The command eval is not available here.'],
])('invalid commands are refused (%#)', async (body, status, text) => {
  expect(await send('/commands', body)).toEqual([status, expect.stringContaining(text)]);
});

test('long strings are cut if the replies exceed the limit, and many short ones are refused', async () => {
  await send('/commands', [['SET', 'small', 'x'.repeat(cutStringBytes)]]);
  await peer.store.put('large', 'x'.repeat(commandsBytesMax));
  const [, text] = await send('/commands', [
    ['GET', 'large'],
    ['GET', 'small'],
  ]);
  expect(JSON.parse(text)).toEqual([{ start: `"${'x'.repeat(cutStringBytes - 1)}` }, 'x'.repeat(cutStringBytes)]);
  await send('/commands', [['RPUSH', 'many', ...Array(600).fill('x'.repeat(2_000))]]);
  expect(await send('/commands', Array(2).fill(['LRANGE', 'many', '0', '-1']))).toEqual([
    503,
    'The replies exceed 2 MiB, so use a Redis client.\n',
  ]);
});

test('a link on another site downloads no backup', async () => {
  const headers = { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' };
  const response = await fetch(`http://${peer.http}/backup-file`, { headers });
  expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('in the console')]);
});

test.each([
  ['/history?app=../identity', 400, 'Invalid name of an application.'],
  ['/history?minutes=44641', 400, 'Invalid minutes'],
  ['/history?ago=-1', 400, 'Invalid ago'],
  ['/history?peer=nobody', 503, 'The history of peer nobody is not available.'],
  ['/history?peer=a&minutes=44640&ago=44640', 200, '"cpu":[null,'],
  ['/apps/a%2F..%2Fb/tail', 400, 'Invalid name of an application.'],
])('GET %s gets status %i', async (path, status, text) => {
  expect(await send(path)).toEqual([status, expect.stringContaining(text)]);
});

test('a backup that is abandoned lets the next one begin', async () => {
  const url = `http://${peer.http}/backup-file`;
  await fetch(url, { method: 'HEAD' });
  const isSent = async (): Promise<boolean> => {
    const response = await fetch(url);
    await response.body!.cancel();
    return response.ok;
  };
  for (let i = 0; i < 2; i++) await expect.poll(isSent).toBe(true);
});

test('prefixes are found behind many keys, and not in other databases', async () => {
  const keys = [...Array.from({ length: 250 }, (_, i) => `p/a:${i}`), 'p/b', 'p/c/d:1', 'q:1'];
  await send('/commands', [...keys.map((key) => ['SET', key, '1']), ['SELECT', '1'], ['SET', 'other:1', '1']]);
  const below = async (prefix: string): Promise<unknown> => JSON.parse((await send(`/prefixes?prefix=${prefix}`))[1]);
  expect(await below('')).toEqual({ prefixes: ['p/', 'q:'], hasMore: false });
  expect(await below('p/')).toEqual({ prefixes: ['p/a:', 'p/c/'], hasMore: false });
});
