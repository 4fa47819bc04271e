import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { needsSecret, secretsForCopy } from './releaseSecrets.ts';

test.each([
  [`\${KEY?}`, true],
  [`x-\${OTHER?}-\${KEY:?set it}`, true],
  [`\${KEY:-none}`, false],
  [`\${OTHER?}`, false],
])('a variable with the value %s needs the secret: %s', (value, isNeeded) => {
  const services = [{ ...web, environment: { WORD: value }, references: ['KEY', 'OTHER'] }];

  expect(needsSecret({ services, jobs: [] }, 'KEY')).toBe(isNeeded);
});

const reference = `\${KEY?}`;

test.each([
  { command: ['server', reference] },
  { entrypoint: [reference] },
  { check: { test: ['CMD', reference] } },
  { mounts: [{ kind: 'text', text: reference }] },
])('a container with %j needs the secret, also in a copy of its release', (settings) => {
  const services = [{ ...web, container: { mounts: [], ...settings }, references: ['KEY'] }];
  const release = { services, jobs: [], secrets: { KEY: 'old', SPARE: 'old' } };

  expect(needsSecret(release, 'KEY')).toBe(true);
  expect(secretsForCopy(release, { OTHER: 'new' })).toEqual({ KEY: 'old', OTHER: 'new' });
});
