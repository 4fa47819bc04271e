import { expect, test } from 'vitest';
import { newApp } from '../app.ts';
import { checkLeftData } from './leftData.ts';

const planOf = (...names: string[]) => ({
  services: names.map((name) => ({ name, kind: 'store', engine: 'postgres' })),
});
const app = { ...newApp('shop'), live: 1, releases: [{ number: 1, ...planOf('db') }] };
const existing = ['shop.db', 'shop.older'].map((name) => ({ kind: 'database', name }));
const noted = { ok: true, value: [expect.stringContaining('does not use the database shop.db')] };

test('a renamed database stops a deployment, unless that is allowed', () => {
  expect(checkLeftData(app, planOf('postgres'), existing, false).error).toContain('an empty shop.postgres');
  expect(checkLeftData(app, planOf('postgres'), existing, true)).toEqual(noted);
});

test('removing a database, or changing to one that exists, gets a note', () => {
  expect(checkLeftData(app, planOf(), existing, false)).toEqual(noted);
  expect(checkLeftData(app, planOf('older'), existing, false)).toEqual(noted);
  expect(checkLeftData(app, planOf('db', 'second'), existing, false)).toEqual({ ok: true, value: [] });
});

test('a renamed store stops a deployment if it has keys', () => {
  const storeNamed = (name) => ({ services: [{ name, kind: 'store' }] });
  const queue = { ...app, releases: [{ number: 1, ...storeNamed('cache') }] };
  const filled = [{ kind: 'store', name: 'shop.cache' }];

  expect(checkLeftData(queue, storeNamed('redis'), filled, false).error).toContain('the store shop.cache behind');
  expect(checkLeftData(queue, storeNamed('redis'), filled, true).value).toEqual([
    expect.stringContaining('delete-data'),
  ]);
  expect(checkLeftData(queue, storeNamed('redis'), [], false).value).toEqual([]);

  const services = ['cache', 'jobs'].flatMap((name) => storeNamed(name).services);
  expect(checkLeftData({ ...app, releases: [{ number: 1, services }] }, storeNamed('jobs'), filled, false).ok).toBe(
    true,
  );
});
