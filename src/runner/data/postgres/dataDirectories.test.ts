import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { oldLineageMs } from '../../limits.ts';
import { removeReplaced } from '../folders/replacedFiles.ts';
import { removeExpired, retireCopy, retireOthers } from './dataDirectories.ts';

test('PG-9: each replaced directory stays for a day from its replacement, however old its files are', async () => {
  const own = mkdtempSync(join(tmpdir(), 'selfman-lineages-'));
  onTestFinished(() => rmSync(own, { recursive: true }));
  for (const name of ['aa', 'bb', 'cc', 'cc.replaced', `dd.replaced-${Date.now() - oldLineageMs - 1}`]) {
    mkdirSync(join(own, name));
    utimesSync(join(own, name), 0, 0);
  }

  retireOthers(own, ['cc']);
  removeExpired(own);

  const names = () => readdirSync(own).map((name) => name.replace(/-\d+$/, '-TIME'));
  await expect.poll(names).toEqual(['aa.replaced-TIME', 'bb.replaced-TIME', 'cc', 'cc.replaced-TIME']);
});

test('PG-9: a copy that another peer has replaced stays for a day', async () => {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-stores-'));
  onTestFinished(() => rmSync(stores, { recursive: true }));
  mkdirSync(join(stores, 'shop.db.x/own/aa'), { recursive: true });

  retireCopy(stores, { name: 'shop.db', id: 'x' });
  await removeReplaced(stores, []);
  expect(readdirSync(join(stores, 'replaced'))).toHaveLength(1);

  await removeReplaced(stores, [], Date.now() + oldLineageMs + 1);
  expect(readdirSync(stores, { recursive: true })).toEqual(['replaced']);
});
