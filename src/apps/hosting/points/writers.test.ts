import { expect, test } from 'vitest';
import { newApp } from '../app.ts';
import { newService } from '../document/index.ts';
import { writersOf } from './writers.ts';

const one = { min: 1, max: 1 };

function container(name, image, more = {}, waitsFor = []) {
  const own = {
    source: { kind: 'registry', reference: image },
    mounts: [],
    waitsFor: waitsFor.map((service) => ({ service, until: 'started' })),
  };

  return { ...newService(name), path: '', instances: one, container: own, ...more };
}

const web = (...waitsFor) => container('web', 'shop', { path: '/', keep: '.', keeper: 'web' }, waitsFor);

/** `ports`: by service, those of its ready instance. */
function writersIn(services, ports = {}, runs = []) {
  const instances = Object.entries(ports).map(([service, open]) => ({
    app: 'shop',
    service,
    state: 'ready',
    ports: open,
  }));
  const release = { services };

  return writersOf(
    { app: newApp('shop'), placed: { runs }, hosts: [{ instances }] },
    { live: release, next: release, replaced: ['web'] },
  );
}

test('POINT-2: databases, proxies and servers that others depend on are no writers, and workers wait', () => {
  const services = [
    web('search'),
    container('db', 'mariadb:11'),
    container('front', 'nginx', { path: '/' }),
    container('search', 'finder'),
    container('cron', 'shop'),
  ];

  expect(writersIn(services, { search: [7700], cron: [] })).toEqual({ workers: ['cron'] });
});

test.each([
  ['another public service', [web(), container('api', 'api', { path: '/api' })], {}, 'api kept serving'],
  [
    'a published database',
    [web(), container('db', 'mariadb', { publicPorts: [{ port: 3306, target: 3306 }] })],
    {},
    'db kept serving',
  ],
  [
    'workers with several instances',
    [web(), container('jobs', 'shop', { instances: { min: 2, max: 2 } })],
    {},
    'jobs kept running',
  ],
  ['a container that listens for nobody known', [web(), container('jobs', 'shop')], { jobs: [9090] }, 'jobs may have'],
  ['a container without a ready instance', [web(), container('jobs', 'shop')], {}, 'jobs may have'],
  ['a worker that others wait for', [web('jobs'), container('jobs', 'shop')], { jobs: [] }, 'jobs may have'],
])('POINT-2: %s is an obstacle', (_name, services, ports, words) => {
  expect(writersIn(services, ports)).toEqual({ obstacle: expect.stringContaining(words) });
});

test('POINT-2: a job that has not ended is an obstacle', () => {
  expect(writersIn([web()], {}, [{ id: 'nightly@1', state: 'begun' }]).obstacle).toContain('nightly@1');
});
