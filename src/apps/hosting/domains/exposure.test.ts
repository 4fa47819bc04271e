import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { newApp } from '../app.ts';
import { exposureWarnings } from './exposure.ts';

const site = { ...web, domains: ['example.org'], publicPorts: [{ published: 2222 }] };
const app = { ...newApp('shop'), live: 1, releases: [{ number: 1, services: [site], hasExplicitAccess: true }] };

test.each([
  [{ name: 'renamed' }, []],
  [{ path: '/shop' }, ['example.org']],
  [{ domains: ['b.example.org'], publicPorts: [] }, ['example.org, port 2222/tcp']],
])('DOMAIN-4: the change %j names %j', (change, lost) => {
  const warnings = exposureWarnings(app, { services: [{ ...site, ...change }] });

  expect(warnings).toEqual(lost.map((text) => expect.stringContaining(`no longer serves ${text}.`)));
});

test('DOMAIN-4: a deployment names the inherited names that it drops', () => {
  const inheritedNames = ['shop.example.com', 'example.org'];
  const migrated = { ...app, releases: [{ ...app.releases[0], inheritedNames }] };
  const old = { ...app, releases: [{ number: 1, services: [site] }] };

  expect(exposureWarnings(migrated, { services: [site] }).join()).toContain('no longer serves shop.example.com.');
  expect(exposureWarnings(old, { services: [site] }).join()).toContain('names that only begin with shop.');
});

test('a deployment names the service that loses its password', () => {
  const guarded = { ...app, releases: [{ ...app.releases[0], services: [{ ...site, basicAuth: [{ name: 'ann' }] }] }] };

  expect(exposureWarnings(guarded, { services: [site] }).join()).toContain(
    'web no longer asks visitors for a password',
  );
});
