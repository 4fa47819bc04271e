import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { newApp, withRelease } from '../../../apps/hosting/index.ts';
import { publicPortsOf } from '../../../apps/hosting/service/index.ts';
import { copyOf } from './appCopy.ts';

test('a copy takes no address and no port of its original', () => {
  const container = { mounts: [], udpPorts: [{ published: 53, target: 53 }] };
  const addresses = { domains: ['example.org'], extraAddresses: [{}], publicPorts: [{ published: 25, target: 25 }] };
  const content = { services: [{ ...web, ...addresses, container }], jobs: [], files: '', secrets: {} };

  const [service] = copyOf(withRelease(newApp('shop'), content, 0), 'copy', 1, 'admin').releases[0].services;

  expect([service.domains, service.extraAddresses, publicPortsOf(service)]).toEqual([[], undefined, []]);
});

test('a copy has an image for each major version that its databases may have, and starts its own release', () => {
  const withVersion = (app, version) => {
    const db = {
      ...web,
      name: 'db',
      kind: 'store',
      engine: 'postgres',
      postgres: { version },
      container: { mounts: [] },
    };
    return withRelease(app, { services: [db], jobs: [], prepare: '', files: '', secrets: {} }, 0);
  };
  const original = [15, 18, 18].reduce(withVersion, newApp('shop'));

  const { releases, rollout } = copyOf(original, 'copy', 1, 'admin');

  expect(releases.map(({ services }) => services[0].postgres.version)).toEqual([18, 15]);
  expect(rollout.to).toBe(releases[1].number);
});
