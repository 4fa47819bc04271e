import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { incidentsMax, retiredBytesMax, retiredRepairsMax } from '../limits.ts';
import { ReplacedBlocks } from './replacedBlocks.ts';

test('reports and overwritten extents have limits of their own', async () => {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-replaced-'));
  onTestFinished(() => rmSync(stores, { recursive: true }));

  const replaced = new ReplacedBlocks(join(stores, 'shop.web.1'));
  const places = Array.from({ length: incidentsMax + 1 }, (_, i) => replaced.addIncident(`damage ${i}`, 'details'));
  expect(places.pop()).toBeUndefined();

  const saved = join(stores, 'saved');
  for (let i = 0; i <= retiredRepairsMax; i++) {
    mkdirSync(saved);
    writeFileSync(join(saved, 'extents'), 'x'.repeat(4_096));
    await replaced.retire(saved, 1, 0);
  }

  expect(readdirSync(join(stores, 'replaced'))).toHaveLength(incidentsMax + retiredRepairsMax);
  expect(replaced.lastIncident).toBe(`damage ${incidentsMax - 1} (see ${places.at(-1)})`);
});

test('the newest repair and the first of a term exceed the limits while the disk has room (VOL-15)', async () => {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-replaced-'));
  onTestFinished(() => rmSync(stores, { recursive: true }));

  const replaced = new ReplacedBlocks(join(stores, 'shop.web.1'));
  const saved = join(stores, 'saved');
  const retire = (bytes, freeBytes) => {
    mkdirSync(saved);
    execFileSync('fallocate', [`--length=${bytes}`, join(saved, 'extents')]);
    return replaced.retire(saved, 1, freeBytes);
  };

  for (let i = 0; i < 2; i++) expect(await retire(retiredBytesMax + 1, 2 ** 40)).toEqual([]);

  const [first, second] = readdirSync(join(stores, 'replaced')).sort();
  expect(await retire(4_096, 2 ** 40)).toEqual([join(stores, 'replaced', second)]);
  expect(await retire(4_096, 0)).toEqual([join(stores, 'replaced', first)]);
});
