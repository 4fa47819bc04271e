import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { oldLineageMs } from '../../limits.ts';
import { removeExpired, retireOthers } from './dataDirectories.ts';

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
  await expect
    .poll(names, { timeout: 10_000 })
    .toEqual(['aa.replaced-TIME', 'bb.replaced-TIME', 'cc', 'cc.replaced-TIME']);
});
