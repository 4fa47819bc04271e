import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { intersection, type PageReader } from './intersection.ts';

const byBytes = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));
const numbered = (count: number): string[] => Array.from({ length: count }, (_, i) => String(100_000 + i));

/** Follows `next` to the end. */
async function search(lists: string[][], limit: number): Promise<{ found: string[]; reads: number }> {
  let reads = 0;
  const readers = lists.map(
    (list): PageReader =>
      async ({ title, isIncluded }) => {
        reads++;
        const rest = list.filter((one) => byBytes(one, title) >= (isIncluded ? 0 : 1)).sort(byBytes);
        return { titles: rest.slice(0, 3), next: rest.length > 3 ? rest[2] : undefined };
      },
  );

  const found: string[] = [];
  for (let after: string | undefined = ''; after !== undefined;) {
    const { titles, next } = await intersection(readers, after, limit);
    assert.ok(titles.length <= limit);
    found.push(...titles);
    after = next;
  }
  return { found, reads };
}

test('the pages of a search have each title that is in all lists, once and in order', async () => {
  const title = fc.string({ unit: fc.constantFrom('a', '\uff21', '😀', '😁'), minLength: 1, maxLength: 2 });
  const lists = fc.array(fc.uniqueArray(title, { maxLength: 18 }), { minLength: 1, maxLength: 3 });
  const property = fc.property(lists, async (all) => {
    const expected = all[0]!.filter((one) => all.every((list) => list.includes(one))).sort(byBytes);
    assert.deepEqual((await search(all, 2)).found, expected);
  });
  await fc.assert(property, { seed: 60, numRuns: 500 });
});

test('a rare word skips the pages of a common one', async () => {
  assert.deepEqual(await search([numbered(1_000), ['100900']], 50), { found: ['100900'], reads: 3 });
});

test('a search that gives up can be continued', async () => {
  const lists = [0, 1].map((rest) => [...numbered(800).filter((_, i) => i % 2 === rest), 'last']);
  assert.deepEqual((await search(lists, 50)).found, ['last']);
});
