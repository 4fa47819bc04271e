import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { checkRulesOf } from './checkRules.ts';

test.each([
  ['a new release', { hasStrictChecks: true, wasLive: false }, web, true],
  ['a release that has served', { hasStrictChecks: true, wasLive: true }, web, false],
  ['a release from before an upgrade', { wasLive: false }, web, false],
  ['a default path that no visitor sees', { hasStrictChecks: true, wasLive: false }, { ...web, path: '/api' }, false],
])('whether checks are strict for %s', (_name, release, service, isStrict) => {
  expect(checkRulesOf(release, service).isStrict).toBe(isStrict);
});
