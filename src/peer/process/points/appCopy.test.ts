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
