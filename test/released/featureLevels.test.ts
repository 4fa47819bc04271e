import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { levelFor } from '../../src/foundation/base/index.ts';
import { featureLevel } from '../../src/foundation/membership/index.ts';

test('this program announces the highest level of its features', () => {
  expect(featureLevel).toBe(Math.max(...Object.values(levelFor)));
});

test('the page about upgrades lists each feature at its level', () => {
  const rows = readFileSync('docs/internals/upgrade.md', 'utf8').matchAll(/^\| (\d+) \|.*\|(.*)\|$/gm);
  const listed = [...rows].flatMap(([, level, names]) =>
    (names!.match(/\w+/g) ?? []).map((name) => [name, Number(level)]),
  );

  expect(Object.fromEntries(listed)).toEqual(levelFor);
});
