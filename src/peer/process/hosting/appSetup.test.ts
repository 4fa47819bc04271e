import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { newApp } from '../../../apps/hosting/index.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import { setupOf } from './appSetup.ts';

const container = { source: { kind: 'registry', reference: 'busybox' }, mounts: [], hasOnlyOwnVariables: true };
const releases = [web, { ...web, container }].map((service, at) => ({
  number: at + 1,
  services: [service],
  jobs: [],
  secrets: {},
}));

test.each([
  [{}, 'none'],
  [{ releases, live: 1 }, 'other'],
  [{ releases, live: 2 }, 'compose'],
  [{ releases, live: 0 }, 'compose'],
])('application %# has the format of its live or last release', (fields, format) => {
  expect(setupOf({ ...newApp('shop'), ...fields }, undefined, new SecretSeal(undefined)).format).toBe(format);
});
