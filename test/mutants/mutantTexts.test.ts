import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { drillMutants } from './drillMutants.ts';
import { membershipMutants } from './membershipMutants.ts';
import { seedMutants } from './seedMutants.ts';
import { storyMutants } from './storyMutants.ts';

test('what a mutant changes stands in its file, once', () => {
  const all = [...drillMutants, ...seedMutants, ...membershipMutants, ...storyMutants];
  const lost = all.filter(({ file, find }) => readFileSync(`src/${file}`, 'utf8').split(find).length !== 2);
  expect(lost.map(({ name }) => name)).toEqual([]);
});
