import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Peer } from '../../src/peer/process/index.ts';
import { collectionTypes, type Element } from '../../src/web/console/data/collectionTypes.ts';
import { readKey, writeIfUnchanged } from '../../src/web/console/data/storedKeys.ts';

/* The code with which the console reads and edits keys, against a real peer. */

const data = mkdtempSync(join(tmpdir(), 'selfman-console-'));
let peer: Peer;

beforeAll(async () => {
  peer = await Peer.start({ name: 'a', data, redis: '127.0.0.1:0', http: '127.0.0.1:0' });
});

afterAll(async () => {
  await peer?.stop();
  rmSync(data, { recursive: true });
});

async function run(...commands: readonly (readonly string[])[]) {
  const response = await fetch(`http://${peer.http}/commands`, { method: 'POST', body: JSON.stringify(commands) });
  if (!response.ok) throw new Error(await response.text());
  const replies = (await response.json()) as never[];
  for (const reply of replies) if (reply?.['error']) throw new Error(reply['error']);
  return replies;
}

async function pagesOf(key: string): Promise<(readonly Element[])[]> {
  const pages = [await readKey(run, key, undefined)];
  while (pages.at(-1)!.next !== undefined) pages.push(await readKey(run, key, pages.at(-1)!.next));
  return pages.map(({ elements }) => elements);
}

test.each(Object.entries(collectionTypes))('the pages of a %s have each element once', async (name, type) => {
  const add = (i: number) => type.add(name, [`m${i}`, `${i}`].slice(0, type.inputs.length));
  await run(...Array.from({ length: 151 }, (_, i) => add(i)));
  const names = (await pagesOf(name)).flat().map(([first]) => first);
  expect([names.length, new Set(names).size]).toEqual([151, 151]);
});

test('a hash with large values shows their starts', async () => {
  for (const field of ['a', 'b']) await run(['HSET', 'wide', field, field.repeat(1_100_000)]);
  await run(['HSET', 'wide', 'c', 'short']);
  expect(Object.fromEntries((await pagesOf('wide')).flat())).toEqual({
    a: { start: 'a'.repeat(2_048) },
    b: { start: 'b'.repeat(2_048) },
    c: 'short',
  });
});

test('a list that is too large for one answer of the store gets smaller pages', async () => {
  for (let i = 0; i < 10; i++) await run(['RPUSH', 'heavy', 'x'.repeat(1_400_000)]);
  const pages = await pagesOf('heavy');
  expect(pages.map((page) => page.length)).toEqual([8, 2]);
  expect(collectionTypes['list']!.remove('heavy', pages[0]![0]!)).toBeUndefined();
});

test('an edit does not overwrite another element after the list has moved', async () => {
  const edit = { key: 'queue', type: 'list', name: '1' } as const;
  await run(['RPUSH', 'queue', 'a', 'b', 'c'], ['LREM', 'queue', '1', 'a']);
  await expect(writeIfUnchanged(run, edit, 'b', 'edited')).rejects.toThrow('The value has changed');
  await writeIfUnchanged(run, edit, 'c', 'edited');
  expect(await run(['LRANGE', 'queue', '0', '-1'])).toEqual([['b', 'edited']]);
});

test.each([
  ['string', '', (value: string) => ['SET', 'raced', value], ['GET', 'raced']],
  ['hash', 'f', (value: string) => ['HSET', 'raced', 'f', value], ['HGET', 'raced', 'f']],
  ['list', '-1', (value: string) => ['RPUSH', 'raced', value], ['LINDEX', 'raced', '-1']],
  ['zset', 'm', (value: string) => ['ZADD', 'raced', value, 'm'], ['ZSCORE', 'raced', 'm']],
] as const)('an edit of a %s does not lose a write that comes after its check', async (type, name, write, read) => {
  const edit = { key: 'raced', type, name };
  await run(['DEL', 'raced'], write('1'));
  const runThenWrite: typeof run = (...commands) => run(...commands).finally(() => run(write('2.1')));
  await expect(writeIfUnchanged(runThenWrite, edit, '1', '3')).rejects.toThrow('The value has changed');
  await writeIfUnchanged(run, edit, (await run(read))[0]!, '3');
  expect(await run(read)).toEqual(['3']);
  await run(['DEL', 'raced']);
  await expect(writeIfUnchanged(run, edit, '3', '4')).rejects.toThrow('The value has changed');
});

test('an edit of a large binary string keeps its bytes and its expiry', async () => {
  const old = '\0\xff'.repeat(2 ** 17);
  const value = '\xfe\x01'.repeat(2 ** 17);
  await run(['SET', 'bits', old, 'EX', '1000']);
  await writeIfUnchanged(run, { key: 'bits', type: 'string', name: '' }, old, value);
  const [stored, ttl] = await run(['GET', 'bits'], ['PTTL', 'bits']);
  expect([stored === value, Number(ttl) > 0]).toEqual([true, true]);
});
