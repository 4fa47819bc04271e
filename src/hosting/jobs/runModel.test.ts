import { expect, test } from 'vitest';
import { parseAppFile } from '../document/appFile.ts';
import { keeperFor } from './keeper.ts';
import { modelOf } from './runModel.ts';

const { value: plan } = parseAppFile(`services:
  web: { command: x, keep: uploads, environment: { ROLE: web, SITE: shop } }
  worker: { command: x, environment: { ROLE: worker } }
  search: { command: x, keep: index, environment: { ROLE: search } }
`);

test.each([
  [undefined, { ROLE: 'web', SITE: 'shop' }, 'web'],
  ['worker', { ROLE: 'worker' }, undefined],
  ['search', { ROLE: 'search', SITE: 'shop' }, 'search'],
])('a command for the service %s gets %j and the folder %s', (chosen, environment, keeper) => {
  expect(modelOf(plan, keeper, chosen).environment).toEqual(environment);
  expect(keeperFor(plan, [], chosen)).toBe(keeper);
});
