import { afterEach, beforeEach, expect, test } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { orThrow } from '../../../foundation/base/index.ts';
import { json, Store, textKey } from '../../../sdk/client/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { MaintenanceTerm } from '../records/maintenanceTerm.ts';

const { challenges, auditCount } = systemRecords;
let root: Awaited<ReturnType<typeof openedRecords>>;
beforeEach(async () => {
  root = await openedRecords();
  await expect.poll(async () => (await root.records.put(auditCount, 1)).ok).toBe(true);
});
afterEach(() => root.close());

test('records are written in transactions and listed by id, and users do not see them', async () => {
  const { records, bridge } = root;
  orThrow(await records.transact(async (tx) => tx.put(challenges.at('b'), `count ${await tx.get(auditCount)}`)));
  orThrow(await records.put(challenges.at('a'), 'first'));
  expect(Object.fromEntries(orThrow(await records.list(challenges)))).toEqual({ a: 'first', b: 'count 1' });
  expect(orThrow(await new Store(bridge, textKey, json()).range()).entries).toEqual([]);
});

test('the writes of a former manager fail, and its own tasks share a term', async () => {
  const a = new MaintenanceTerm(root, 'a');
  const b = new MaintenanceTerm(root, 'b');
  const [first, second] = await Promise.all([a.acquire(), a.acquire()]);
  await a.acquire();
  orThrow(await first!.put(challenges.at('x'), 'a'));
  orThrow(await second!.put(challenges.at('y'), 'a'));
  orThrow(await (await b.acquire())!.put(challenges.at('x'), 'b'));
  const fenced = { ok: false, error: 'another peer is the manager now' };
  expect([await first!.put(challenges.at('x'), 'late'), await first!.delete(challenges.at('y'))]).toEqual([
    fenced,
    fenced,
  ]);
  expect(Object.fromEntries(orThrow(await root.records.list(challenges)))).toEqual({ x: 'b', y: 'a' });
});
