import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { preserveSurplus, ReplacedFiles } from './replacedFiles.ts';

test('a former primary that is no longer needed keeps its files (KEEP-8)', async () => {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-replaced-'));
  onTestFinished(() => rmSync(stores, { recursive: true }));
  mkdirSync(join(stores, 'shop.web.x/own/files'), { recursive: true });

  const record = { name: 'shop.web', id: 'x', term: 2, failoverTerm: 2, primary: 'a', current: [] };
  await new ReplacedFiles(stores, record).enter(record, 'a');

  const moved = { ...record, term: 3, primary: 'b' };
  preserveSurplus(stores, [moved], 'a');
  expect(readdirSync(stores)).toEqual(['shop.web.x']);

  preserveSurplus(stores, [{ ...moved, failoverTerm: 3 }], 'a');
  expect(readdirSync(join(stores, 'replaced'))).toHaveLength(1);
});
