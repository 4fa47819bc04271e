import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { incidentsMax, retiredRepairsMax } from '../limits.ts';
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
    await replaced.retire(saved);
  }

  expect(readdirSync(join(stores, 'replaced'))).toHaveLength(incidentsMax + retiredRepairsMax);
  expect(replaced.lastIncident).toBe(`damage ${incidentsMax - 1} (see ${places.at(-1)})`);
});
