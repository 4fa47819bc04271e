import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { replacedKeptMs } from './limits.ts';
import { ReplacedExpiry } from './replacedExpiry.ts';

const halfMs = replacedKeptMs / 2;

/** The times in the names are far in the past and in the future. */
function storesWithEntries() {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-replaced-'));
  onTestFinished(() => rmSync(stores, { recursive: true }));
  for (const name of ['1.shop.web.x', '9999999999999.blog.web.y'])
    mkdirSync(join(stores, 'replaced', name, 'files'), { recursive: true });

  return { stores, left: () => readdirSync(join(stores, 'replaced')).filter((name) => name !== '.ages') };
}

test('replaced files stay for a day in which their service works, also over a restart (KEEP-8)', async () => {
  const { stores, left } = storesWithEntries();
  const first = new ReplacedExpiry(stores, 0);
  first.follow(['shop.web']);
  await first.count(0);
  await first.count(halfMs);

  const second = new ReplacedExpiry(stores, 0);
  await second.count(9 * halfMs);
  expect(left()).toHaveLength(2);

  second.follow(['shop.web']);
  await second.count(10 * halfMs + 1);
  await second.count(99 * halfMs);
  expect(left()).toEqual(['1.shop.web.x']);

  second.follow([]);
  await second.count(100 * halfMs);
  await second.count(102 * halfMs);
  expect(left()).toHaveLength(1);

  await second.count(102 * halfMs + 1);
  expect(readdirSync(join(stores, 'replaced'))).toEqual([]);
});

test('the files of deleted data go at once', async () => {
  const { stores, left } = storesWithEntries();

  await new ReplacedExpiry(stores, 0).removeDeleted(['y']);
  expect(left()).toEqual(['1.shop.web.x']);
});

test('replaced files stay while the copy on their peer lacks its data', async () => {
  const { stores, left } = storesWithEntries();
  const expiry = new ReplacedExpiry(stores, 0);
  expiry.follow([]);

  for (const nowMs of [0, 9 * halfMs]) await expiry.count(nowMs, ['shop.web']);
  expect(left()).toEqual(['1.shop.web.x']);
});
