import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Processes, until } from '../fixtures/peers/processes.ts';

const count = 1_000_000;
const batch = 2_000;
let processes: Processes;
let store: Redis;

beforeAll(async () => {
  processes = await Processes.start(3);
  await processes.untilWhole();
  store = new Redis(`redis://${processes.peers[1]!.redis}`);

  const split = `http://${processes.peers[0]!.http}/split?key=m`;
  await until('the border', async () => (await fetch(split, { method: 'POST' })).ok || undefined);
});

afterAll(async () => {
  store?.disconnect();
  await processes?.stop();
});

test('a sorted set of a million members is renamed and copied across a border, while other keys are served', async () => {
  for (let first = 0; first < count; first += batch)
    await store.zadd('board', ...Array.from({ length: batch }, (_, i) => [first + i, `player${first + i}`]).flat());
  await store.set('ranking', 'old');

  const other = new Redis(`redis://${processes.peers[2]!.redis}`);
  let isOver = false;
  let slowestMs = 0;
  const bystander = (async () => {
    while (!isOver) {
      const beganMs = performance.now();
      await other.mset('a', 1, 'x', 1);
      slowestMs = Math.max(slowestMs, performance.now() - beganMs);
    }
  })();

  const beganMs = performance.now();
  expect(await store.rename('board', 'ranking')).toBe('OK');
  const renameMs = performance.now() - beganMs;
  expect(await store.copy('ranking', 'copy')).toBe(1);

  isOver = true;
  await bystander;
  other.disconnect();
  console.log(`RENAME took ${Math.round(renameMs)} ms, and another client waited ${Math.round(slowestMs)} ms at most`);

  expect((await store.keys('*')).sort()).toEqual(['a', 'copy', 'ranking', 'x']);
  for (const key of ['ranking', 'copy'])
    expect([await store.zcard(key), await store.zrank(key, 'player765432')]).toEqual([count, 765_432]);
}, 900_000);
