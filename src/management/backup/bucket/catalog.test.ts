import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeCatalog, encodeCatalog } from './catalog.ts';

const time = fc.integer({ min: 0, max: 10 ** 14 });
const name = fc.stringMatching(/^(config|(keys|index|snapshots|data\/0f)\/[0-9a-f]{64})$/);
const catalogs = fc.record({ untilMs: time, files: fc.array(fc.record({ name, bytes: fc.nat(), modifiedMs: time })) });

test('a catalog is read back, and refused if it is cut short', async () => {
  await fc.assert(
    fc.asyncProperty(catalogs, fc.nat(), async (catalog, cut) => {
      const bytes = await encodeCatalog(catalog);

      expect(await decodeCatalog(bytes)).toEqual(catalog);
      expect(await decodeCatalog(bytes.subarray(0, cut % bytes.length))).toBeUndefined();
    }),
    { seed: 1 },
  );
});

test.each([
  ['another format', 'selfman catalog 2 1\nconfig 1 1'],
  ['a path outside the repository', 'selfman catalog 1 1\n../other/config 1 1'],
  ['a line without its time', 'selfman catalog 1 1\nconfig 1'],
  ['too many files', `selfman catalog 1 1${'\nconfig 1 1'.repeat(200_001)}`],
])('a catalog with %s is refused', async (_what, text) => {
  expect(await decodeCatalog(gzipSync(text))).toBeUndefined();
});
