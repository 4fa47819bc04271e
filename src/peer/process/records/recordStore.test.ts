import { afterEach, beforeEach, expect, test } from 'vitest';
import { openedRecords } from '../../../../test/openedRecords.ts';
import { orThrow } from '../../../base/index.ts';
import { json, Store, textKey } from '../../../client/index.ts';

let hands: Awaited<ReturnType<typeof openedRecords>>;
beforeEach(async () => {
  hands = await openedRecords();
});
afterEach(() => hands.close());

test('records are written in transactions and listed by name, and users do not see them', async () => {
  const { records, bridge } = hands;
  const raise = () =>
    records.transact(async (tx) => {
      const version = ((await tx.get('policy')) as number | undefined) ?? 0;
      tx.put('policy', version + 1);
    });
  await expect.poll(async () => (await raise()).ok).toBe(true);
  await records.put('decisions/1', 'moved');
  await records.put('decisions/2', 'split');
  const named = async (prefix: string) => orThrow(await records.range({ prefix })).entries.map(({ key }) => key);
  expect([await named('decisions/'), await named('')]).toEqual([
    ['decisions/1', 'decisions/2'],
    ['decisions/1', 'decisions/2', 'policy'],
  ]);
  const users = new Store(bridge, textKey, json());
  expect(orThrow(await users.range()).entries).toEqual([]);
});
