import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { newApp } from '../../../apps/hosting/index.ts';
import { appReports } from './appReports.ts';

test('a service has its image with the tag, its memory on all peers, and no value or hash', () => {
  const container = { source: { kind: 'registry', reference: 'example.org/forge:1.2' }, mounts: [] };
  const hidden = { environment: { MODE: 'hush' }, basicAuth: [{ name: 'alice', hash: 'hush' }] };
  const services = [
    { ...web, ...hidden, container, keep: '.' },
    { ...web, name: 'api' },
  ];
  const app = { ...newApp('shop'), live: 1, releases: [{ number: 1, services, jobs: [], secrets: {} }] };
  const memory = ['shop', 'blog'].map((name) => ({ app: name, service: 'web', bytes: 100 }));
  const hosts = [{ memory }, { memory }, {}].map((host, peer) => ({ ...host, peer, instances: [] }));

  const [report] = appReports({ apps: [app], placements: new Map(), hosts, figures: [] });
  const [first, second] = report!.services;
  expect(first).toMatchObject({
    imageName: 'example.org/forge:1.2',
    memoryBytes: 200,
    hasOneInstance: true,
    hasBasicAuth: true,
    variables: ['MODE'],
  });
  expect([second!.imageName, second!.memoryBytes, second!.hasOneInstance]).toEqual([undefined, undefined, undefined]);
  expect(JSON.stringify(report)).not.toContain('hush');
});
