import { Hono } from 'hono';
import { expect, test } from 'vitest';
import { keyOfBytes, success } from '../../../base/index.ts';
import { textOfKey } from './keyText.ts';
import { addDegreeRoutes } from './replicationRoutes.ts';

test.each([
  ['a plain text', 'cache:', 'cache:'],
  ['a text that ends in a space', 'cache ', 'cache '],
  ['a text that ends in a space, in quotes', 'cache ', '"cache "'],
  ['escaped bytes without their quotes', '\x02user\0', '\\x02user\\x00'],
])('the replication factor of a prefix is found by %s', async (_, text, typed) => {
  const prefixes = [text, 'other'].map((one) => textOfKey(keyOfBytes(Buffer.from(one))));
  const degrees = prefixes.map((prefix) => ({ prefix, replicas: 5, cells: ['1'] }));
  const app = new Hono();
  addDegreeRoutes(app, { degrees: async () => degrees, setDegree: async () => success(undefined) }, async () => 7);
  const found = await app.request(`/replicas?${new URLSearchParams({ prefix: typed })}`);
  expect(await found.json()).toEqual({ usual: 7, prefixes: [degrees[0]] });
  expect(await (await app.request('/replicas')).json()).toMatchObject({ prefixes: degrees });
});
