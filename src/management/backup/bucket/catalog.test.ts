import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeCatalog, decodeHead, encodeCatalog } from './catalog.ts';

const time = fc.integer({ min: 0, max: 10 ** 14 });
const name = fc.stringMatching(/^(config|(keys|index|snapshots|data\/0f)\/[0-9a-f]{64})$/);
const files = fc.array(fc.record({ name, bytes: fc.nat(), versionId: fc.string({ minLength: 1 }) }));
const catalogs = fc.record({ atMs: time, untilMs: time, files });
const config = { name: 'config', bytes: 1, versionId: 'a' };

test('a catalog is read back, and refused if it is cut short', async () => {
  await fc.assert(
    fc.property(catalogs, fc.nat(), async (catalog, cut) => {
      const bytes = await encodeCatalog(catalog);
      const { id } = decodeHead(bytes)!;

      expect(await decodeCatalog(bytes, id)).toEqual(catalog);
      expect(await decodeCatalog(bytes.subarray(0, cut % bytes.length), id)).toBeUndefined();
    }),
    { seed: 1 },
  );
});

test('the id of a catalog fits no other files', async () => {
  const real = await encodeCatalog({ atMs: 1, untilMs: 2, files: [config] });
  const other = await encodeCatalog({ atMs: 1, untilMs: 2, files: [{ ...config, versionId: 'b' }] });
  const bodyStart = real.indexOf('\n') + 1;
  const mixed = Buffer.concat([real.subarray(0, bodyStart), other.subarray(bodyStart)]);

  expect(await decodeCatalog(other, decodeHead(real)!.id)).toBeUndefined();
  expect(await decodeCatalog(mixed, decodeHead(real)!.id)).toBeUndefined();
});

test('another format has no head', () => {
  expect(decodeHead(Buffer.from(`selfman catalog 2 1 1 ${'0'.repeat(64)}\n`))).toBeUndefined();
});

test.each([
  ['a path outside the repository', [{ ...config, name: '../other/config' }]],
  ['a line without its version', [{ ...config, versionId: '' }]],
  ['too many files', Array.from({ length: 200_001 }, () => config)],
])('a catalog with %s is refused', async (_what, files) => {
  const bytes = await encodeCatalog({ atMs: 1, untilMs: 2, files });

  expect(await decodeCatalog(bytes, decodeHead(bytes)!.id)).toBeUndefined();
});
