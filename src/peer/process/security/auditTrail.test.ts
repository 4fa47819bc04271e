import { afterEach, beforeEach, expect, test } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { orThrow } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { auditedRefusalsMax } from '../core/limits.ts';
import { AuditTrail } from './auditTrail.ts';

const deploy = { user: 'ann', host: '203.0.113.1', what: 'PUT /apps/shop', action: 'deploy shop' };
let root: Awaited<ReturnType<typeof openedRecords>>;
let trail: AuditTrail;

beforeEach(async () => {
  root = await openedRecords();
  await expect.poll(async () => (await root.records.put(systemRecords.auditCount, 0)).ok).toBe(true);
  trail = new AuditTrail(root.records, 'a', { note: () => undefined } as unknown as Log);
});

afterEach(() => {
  trail.close();
  return root.close();
});

const entries = async () => orThrow(await trail.read(100));

test('a request has its entry while it runs, and a late error marks that entry', async () => {
  const end = trail.begin(deploy);
  await expect.poll(entries).toMatchObject([{ ...deploy, number: 1 }]);
  expect((await entries())[0]).not.toHaveProperty('problem');

  trail.note({ ...deploy, what: 'FLUSHALL' });
  end('failed');
  end(undefined);

  await expect.poll(entries).toMatchObject([
    { what: 'FLUSHALL', number: 2 },
    { ...deploy, number: 1, problem: 'failed', times: 1 },
  ]);
});

test('many refused requests get few entries, apart from an equal request that is accepted', async () => {
  for (let i = 0; i < 2_000; i++) trail.begin({ ...deploy, what: `PUT /apps/shop${i || ''}` })('conflict');
  trail.begin(deploy)(undefined);

  await expect.poll(entries).toHaveLength(auditedRefusalsMax + 1);
  expect((await entries()).filter(({ problem }) => problem === undefined)).toMatchObject([deploy]);
});

test('a client cannot put control characters or long texts into an entry', async () => {
  trail.note({ ...deploy, what: 'x'.repeat(5_000), action: 'deploy a\nb\x1b[2J' });

  await expect.poll(entries).toMatchObject([{ what: 'x'.repeat(1_000), action: 'deploy a?b?[2J' }]);
});
