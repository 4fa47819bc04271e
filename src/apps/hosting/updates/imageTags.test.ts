import { expect, test } from 'vitest';
import { Random } from '../../../foundation/base/index.ts';
import { compareTags, laterTags, taggedImageOf, versionOf } from './imageTags.ts';

test.each([
  ['gitea', { repository: 'gitea', tag: 'latest' }],
  ['example.org:5000/team/shop', { repository: 'example.org:5000/team/shop', tag: 'latest' }],
  ['example.org:5000/shop:v1.2-alpine', { repository: 'example.org:5000/shop', tag: 'v1.2-alpine' }],
  ['shop:1.2@sha256:ab', undefined],
])('%s has the tag %j', (reference, expected) => {
  expect(taggedImageOf(reference)).toEqual(expected);
});

test('a later tag keeps the prefix, the suffix and the number of parts', () => {
  const others = [
    '1.2.4',
    'v1.2.4',
    'v1.3-alpine',
    'v1.2.5-rc1-alpine',
    'v1.2.4-alpine3.20',
    'latest',
    'v1.2.2-alpine',
  ];

  expect(laterTags('v1.2.3-alpine', [...others, 'v1.2.9-alpine', 'v2.0.0-alpine', 'v1.2.10-alpine'])).toEqual([
    'v2.0.0-alpine',
    'v1.2.10-alpine',
    'v1.2.9-alpine',
  ]);
});

test.each(['latest', '1a2b3c4', 'sha-12', '1.2.3rc1', '1..2', ''])('%j is no version', (tag) => {
  expect(versionOf(tag)).toBeUndefined();
});

test('any two tags have no order, or opposite ones', () => {
  const random = new Random(1);
  const pieces = ['v', '0', '1', '10', '.', '.', '-', '_', 'a', '99999999999999999999'];
  const draw = () => Array.from({ length: 1 + random.below(5) }, () => pieces[random.below(pieces.length)]).join('');
  let ordered = 0;

  for (let i = 0; i < 20_000; i++) {
    const a = draw();
    const b = draw();
    const order = compareTags(a, b);
    if (order !== undefined) ordered++;

    expect(order === undefined ? compareTags(b, a) : order + compareTags(b, a)).toBe(order && 0);
  }
  expect(ordered).toBeGreaterThan(100);
});
