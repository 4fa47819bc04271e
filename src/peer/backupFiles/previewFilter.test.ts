import { expect, test } from 'vitest';
import { PreviewFilter } from './previewFilter.ts';

const record = (name: string, value: object = {}) => ({ name, value: Buffer.from(JSON.stringify(value)) });

test('a preview is left out with its functions and keys, and applications with similar names stay', async () => {
  const filter = new PreviewFilter();
  const others = [
    record('app/pr-12', { name: 'pr-12', dataFrom: 'shop', areJobsHeld: true }),
    { name: 'app/invalid', value: Buffer.from('{') },
    record('functions/selfman:store:pr-12.cache:'),
  ];
  const all = [
    record('app/pr-1', { name: 'pr-1', expiresMs: 1 }),
    ...others,
    record('functions/selfman:store:pr-1.cache:'),
  ];

  expect([filter.records(all), filter.records(all)]).toEqual([others, others]);
  expect(filter.lines).toEqual([expect.stringContaining('data: pr-1. ')]);

  const keys = ['selfman:store:pr-1.cache:a', 'selfman:store:pr-12.cache:a', 'pr-1'];
  const kept = [];
  for await (const { key } of filter.rows(keys.map((one) => ({ key: Buffer.from(one) })))) kept.push(String(key));
  expect(kept).toEqual(keys.slice(1));
});

test('a backup without previews has no line about them', () => {
  expect(new PreviewFilter().lines).toEqual([]);
});
