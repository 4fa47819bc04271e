import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ReplacedExpiry } from '../folders/replacedExpiry.ts';
import {
  hasDirectory,
  removeExpired,
  removeRepeatedCopy,
  replaceDirectory,
  retireCopy,
  retireOthers,
} from './dataDirectories.ts';
import { clockSettleMs, oldLineageMs } from './limits.ts';

test('PG-9: each replaced directory stays for a day from its replacement, however old its files are', async () => {
  const own = mkdtempSync(join(tmpdir(), 'selfman-lineages-'));
  onTestFinished(() => rmSync(own, { recursive: true }));
  for (const name of ['aa', 'bb', 'cc', 'cc.replaced', `dd.replaced-${Date.now() - oldLineageMs - 1}`]) {
    mkdirSync(join(own, name));
    utimesSync(join(own, name), 0, 0);
  }

  retireOthers(own, ['cc']);
  removeExpired(own, 0);
  expect(readdirSync(own)).toHaveLength(5);
  removeExpired(own, clockSettleMs + 1);

  const names = () => readdirSync(own).map((name) => name.replace(/-\d+$/, '-TIME'));
  await expect.poll(names).toEqual(['aa.replaced-TIME', 'bb.replaced-TIME', 'cc', 'cc.replaced-TIME']);

  const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 300 * oldLineageMs);
  removeExpired(own, oldLineageMs);
  clock.mockRestore();
  expect(names()).toHaveLength(4);

  removeExpired(own, oldLineageMs + 1);
  await expect.poll(names).toEqual(['cc']);
});

test('PG-9: a copy that another peer has replaced stays for a day', async () => {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-stores-'));
  onTestFinished(() => rmSync(stores, { recursive: true }));
  mkdirSync(join(stores, 'shop.db.x/own/aa'), { recursive: true });

  retireCopy(stores, { name: 'shop.db', id: 'x' });
  const expiry = new ReplacedExpiry(stores, 0);
  expiry.follow([]);
  await expiry.count(0);
  expect(readdirSync(join(stores, 'replaced'))).toContainEqual(expect.stringMatching(/shop\.db\.x$/));

  await expiry.count(oldLineageMs + 1);
  expect(readdirSync(stores, { recursive: true })).toEqual(['replaced']);
});

test('a new copy replaces the old one, although each report looks for an interrupted replacement', async () => {
  const own = mkdtempSync(join(tmpdir(), 'selfman-lineages-'));
  onTestFinished(() => rmSync(own, { recursive: true }));
  mkdirSync(join(own, 'aa/old'), { recursive: true });
  mkdirSync(join(own, 'draft/new'), { recursive: true });

  const replaced = replaceDirectory(own, 'aa').then(() => true);
  do expect(hasDirectory(own, 'aa')).toBe(true);
  while (!(await Promise.race([replaced, nextTurn(false)])));

  expect(readdirSync(own, { recursive: true }).sort()).toEqual(['aa', 'aa.replaced', 'aa.replaced/old', 'aa/new']);
});

test('PG-9: a standby that is copied again and again keeps its first files, and no others', async () => {
  const own = mkdtempSync(join(tmpdir(), 'selfman-own-'));
  onTestFinished(() => rmSync(own, { recursive: true }));
  mkdirSync(join(own, 'aa/good'), { recursive: true });

  for (const copy of ['first', 'second', 'third']) {
    mkdirSync(join(own, 'draft', copy), { recursive: true });
    await replaceDirectory(own, 'aa');
    await removeRepeatedCopy(own, 'aa');
  }

  expect(readdirSync(own).flatMap((name) => readdirSync(join(own, name)))).toEqual(['third', 'good']);
});
