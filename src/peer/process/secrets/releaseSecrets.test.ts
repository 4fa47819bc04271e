import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { needsSecret } from './releaseSecrets.ts';

test.each([
  [`\${KEY?}`, true],
  [`x-\${OTHER?}-\${KEY:?set it}`, true],
  [`\${KEY:-none}`, false],
  [`\${OTHER?}`, false],
])('a variable with the value %s needs the secret: %s', (value, isNeeded) => {
  const services = [{ ...web, environment: { WORD: value }, references: ['KEY', 'OTHER'] }];

  expect(needsSecret({ services, jobs: [] }, 'KEY')).toBe(isNeeded);
});
