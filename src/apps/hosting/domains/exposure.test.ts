import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { newApp } from '../app.ts';
import { exposureWarnings } from './exposure.ts';

const site = { ...web, domains: ['example.org'], publicPorts: [{ published: 2222 }] };
const app = { ...newApp('shop'), live: 1, releases: [{ number: 1, services: [site] }] };

test.each([
  [{ name: 'renamed' }, []],
  [{ path: '/shop' }, ['example.org']],
  [{ domains: ['b.example.org'], publicPorts: [] }, ['example.org, port 2222/tcp']],
])('DOMAIN-4: the change %j names %j', (change, lost) => {
  const warnings = exposureWarnings(app, { services: [{ ...site, ...change }] });

  expect(warnings).toEqual(lost.map((text) => expect.stringContaining(`no longer serves ${text}.`)));
});

test('a copy of the data of another application needs a password', () => {
  const copy = { ...newApp('shop-pr13'), dataFrom: 'shop' };

  expect(exposureWarnings(copy, { services: [site] }).join()).toContain('everyone reaches it at example.org');
  expect(exposureWarnings(copy, { services: [{ ...site, basicAuth: [{ name: 'ann' }] }] })).toEqual([]);
});
