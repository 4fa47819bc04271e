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

test('inherited references are expanded, and an inherited secret does not replace a variable', () => {
  const { value } = parseAppFile(`references: true
services:
  web: { command: x, secrets: [TOKEN], environment: { CACHE: "\${HOME}/c" } }
  index: { command: x, keep: index }
  search: { command: x, keep: search, environment: { TOKEN: own } }
`);

  expect(modelOf(value, 'index', 'index').references).toEqual(value.services[0].references);
  expect(modelOf(value, 'index', 'index').secrets).toContain('TOKEN');
  expect(modelOf(value, 'search', 'search').secrets).not.toContain('TOKEN');
});
