import { expect, test } from 'vitest';
import { newApp } from '../app.ts';
import { storeStopOf, withStop } from '../stops.ts';
import { StoreAccess } from './storeAccess.ts';

const stored = (app, version) => [{ name: 'shop', app, versions: { app: version } }] as never;
const running = stored(newApp('shop'), 1);
const restoring = stored(withStop(newApp('shop'), { owner: storeStopOf('shop.cache') }), 2);
const viewOf = (...statuses) => ({ peers: statuses.map((status) => ({ status })) }) as never;

function afterFirstRead(): StoreAccess {
  const access = new StoreAccess();
  access.onRead(running, 0, 0);

  return access;
}

test('OPS-10: a peer that was frozen opens no store until it has read the records', () => {
  const access = afterFirstRead();
  access.onTick(viewOf('alive', 'alive', 'alive'), 30_000);
  expect(access.isOpen('shop.cache', 30_000)).toBe(false);

  access.onRead(running, 500, 30_010);
  expect(access.isOpen('shop.cache', 30_010)).toBe(false);

  access.onRead(running, 30_020, 30_030);
  expect(access.isOpen('shop.cache', 30_030)).toBe(true);
});

test('OPS-10: a store that is being restored at its return stays closed until the restore ends', () => {
  const access = afterFirstRead();
  for (let nowMs = 1_000; nowMs < 30_000; nowMs += 1_000) access.onTick(viewOf('alive', 'dead', 'dead'), nowMs);

  for (const nowMs of [30_000, 31_000]) {
    access.onRead(restoring, nowMs, nowMs);
    expect([access.isOpen('shop.cache', nowMs), access.isOpen('blog.cache', nowMs)]).toEqual([false, true]);
  }

  access.onRead(running, 32_000, 32_000);
  expect(access.isOpen('shop.cache', 32_000)).toBe(true);
});

test('the instances of a peer that stays in contact can write while they stop for a restore', () => {
  const access = afterFirstRead();
  access.onRead(restoring, 1_000, 1_000);

  expect(access.isOpen('shop.cache', 2_000)).toBe(true);
});

test('the stores stay open without the records while the peer reaches a majority', () => {
  const access = afterFirstRead();
  for (let nowMs = 1_000; nowMs <= 60_000; nowMs += 1_000)
    access.onTick(viewOf('alive', 'alive', 'dead', 'left'), nowMs);

  expect(access.isOpen('shop.cache', 60_000)).toBe(true);
});

test('OPS-14: a store gets no epoch from a record that has its stop', () => {
  const epochAfter = (...reads) => {
    const access = new StoreAccess();
    for (const apps of reads) access.onRead(apps, 0, 0);

    return access.epochOf('shop.cache');
  };

  expect([epochAfter(), epochAfter(restoring), epochAfter(running, restoring)]).toEqual([0, 0, 1]);
  expect(epochAfter(running, restoring, stored(newApp('shop'), 3))).toBe(3);
});
