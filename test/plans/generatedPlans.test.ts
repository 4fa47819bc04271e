/* Generated files: an accepted plan keeps each path that Docker keeps, and each guard still guards. */
import { posix } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseDomainOption } from '../../src/apps/hosting/document/givenDomains.ts';
import { parseAppFile, planSchema, readCompose } from '../../src/apps/hosting/document/index.ts';
import { imageVolumeProblem, withImageVolumes } from '../../src/apps/hosting/index.ts';
import { publicPortsOf } from '../../src/apps/hosting/service/index.ts';
import { success } from '../../src/foundation/base/index.ts';

const runs = { seed: 1, numRuns: 500 };
const hash = '$apr1$Qx7.tR2a$0cyjA5i2UrS236mXkaJo91';
const isIn = (path: string, folder: string): boolean => folder === '.' || `${path}/`.startsWith(`${folder}/`);

/** Git ignores `local`. */
const kinds = {
  '.': 'folder',
  data: 'folder',
  'data/uploads': 'folder',
  'data/uploads/new': 'missing',
  'data/state.json': 'file',
  'state.json': 'file',
  local: 'folder',
  'local/state.json': 'file',
  new: 'missing',
  '.env': 'file',
};

function planOf(services: object, { volumes = [], domains = [] } = {}) {
  const project = {
    locate: (path) => ({
      path: posix.normalize(path),
      kind: path === 'compose.yaml' ? 'file' : (kinds[posix.normalize(path)] ?? 'missing'),
    }),
    read: (path) => success(path === 'compose.yaml' ? JSON.stringify({ services }) : ''),
    isHidden: (path) => path === '.env',
    isDeployed: (path) => !isIn(path, 'local'),
    hashOf: () => '0',
    hide() {},
    add() {},
  };
  const setup = { secrets: [], remembered: { followsHints: true }, baseDomain: 'example.org', volumes };
  const options = domains.map((text) => parseDomainOption(text).value);
  const { plan } = readCompose({
    project,
    files: [],
    envFiles: [],
    profiles: [],
    shell: new Map(),
    folderName: 'shop',
    setup,
    domains: options,
  });

  return plan.ok ? planSchema.parse(plan.value.file) : undefined;
}

/** Returns the place of a path of a container within a volume; undefined if it is in none. */
function placeOf({ container }, path: string): string | undefined {
  const [mount] = container.mounts
    .filter(({ target }) => isIn(path, target))
    .sort((a, b) => b.target.length - a.target.length);
  if (mount?.kind !== 'volume') return undefined;

  return posix.join(mount.name, mount.part?.path ?? '', posix.relative(mount.target, path));
}

const bind = fc.record({ path: fc.constantFrom(...Object.keys(kinds)), isReadOnly: fc.boolean() });
const mounting = fc.record({
  binds: fc.array(bind, { maxLength: 3 }),
  others: fc.subarray(['named:/named', '/anonymous']),
  scale: fc.constantFrom(1, 1, 1, 1, 1, 2),
});
const earlierVolumes = fc.subarray(['project.data', 'project.data.uploads']);

test('each write through a mount is kept, and all mounts of its path show it (CONT-13)', async () => {
  let accepted = 0;

  const property = fc.property(fc.array(mounting, { minLength: 1, maxLength: 3 }), earlierVolumes, (all, volumes) => {
    const services = all.map(({ binds, others, scale }, i) => {
      const lines = binds.map(({ path, isReadOnly }, at) => `./${path}:/m${at}${isReadOnly ? ':ro' : ''}`);
      return [`s${i}`, { image: 'a', scale, volumes: [...lines, ...others] }];
    });
    const plan = planOf(Object.fromEntries(services), { volumes });
    if (plan === undefined) return;

    accepted++;
    const views = all.flatMap(({ binds }, i) =>
      binds.map((one, at) => ({ ...one, service: plan.services[i], target: `/m${at}` })),
    );

    for (const writer of views.filter(({ isReadOnly }) => !isReadOnly)) {
      const written =
        kinds[writer.path] === 'file' ? [writer.path] : Object.keys(kinds).filter((one) => isIn(one, writer.path));

      // Files that stay on the developer's machine are in no folder of a release.
      for (const path of written.filter((one) => one === writer.path || !['.env', 'local/state.json'].includes(one))) {
        const places = views
          .filter((view) => isIn(path, view.path))
          .map((view) => placeOf(view.service, posix.join(view.target, posix.relative(`/${view.path}`, `/${path}`))));

        expect(places, path).toEqual(places.map(() => places[0] ?? 'a volume'));
      }
    }

    for (const [i, { others }] of all.entries())
      for (const line of others) expect(placeOf(plan.services[i], line.replace('named:', ''))).toBeDefined();
  });

  await fc.assert(property, runs);
  expect(accepted).toBeGreaterThan(runs.numRuns / 3);
});

const router = (name: string, path = '') => ({
  [`traefik.http.routers.${name}.rule`]: `Host(\`own.example.org\`)${path}`,
});
const using = (name: string, middleware: string) => ({ [`traefik.http.routers.${name}.middlewares`]: middleware });
const login = { 'traefik.http.middlewares.m.basicauth.users': `ann:${hash.replaceAll('$', '$$$$')}` };

const guards = [
  { ...router('a'), ...using('a', 'm'), ...login },
  { ...router('a'), ...router('b', ' && PathPrefix(`/admin`)'), ...using('b', 'm'), ...login },
  { ...router('a'), ...using('a', 'sso@file') },
  { ...router('a'), ...using('a', 'lan'), 'traefik.http.middlewares.lan.ipallowlist.sourcerange': '10.0.0.0/8' },
  router('a', ' && ClientIP(`10.0.0.0/8`)'),
  { ...router('a'), 'traefik.http.routers.a.entrypoints': 'vpn' },
  { caddy: 'own.example.org', 'caddy.basic_auth.ann': hash.replaceAll('$', '$$$$') },
  { caddy: 'own.example.org', 'caddy.forward_auth': 'sso:9091' },
];
const guarded = fc.record({
  image: fc.constantFrom('a', 'nginx'),
  labels: fc.constantFrom(...guards),
  expose: fc.constant([80]),
  ports: fc.subarray(['127.0.0.1:81:80', '2222:22']),
  'x-selfman': fc.constantFrom(
    {},
    { domains: ['file.example.org'] },
    { port: 80 },
    { basic_auth: { ann: { secret: 'A' } } },
  ),
});
const neighbours = fc.constantFrom({}, { other: { image: 'b', ports: ['3000:3000'] } });
const domains = fc.subarray(['example.org', 'web=web.example.org', 'web=example.org/app']);

test('a service whose labels guard it gets no request without a password (GUARD-1)', async () => {
  let served = 0;

  const property = fc.property(guarded, neighbours, domains, (web, others, domains) => {
    const service = planOf({ web, ...others }, { domains })?.services[0];
    if (service === undefined || service.path === '') return;

    served++;
    expect(service.basicAuth).toBeDefined();
  });

  await fc.assert(property, runs);
  expect(served).toBeGreaterThan(runs.numRuns / 10);
});

const paths = fc.subarray(['/data', '/data/cache', '/var/lib/app']);
const ownService = fc.record(
  {
    instances: fc.constantFrom(1, 2, '1-3'),
    keep: fc.constantFrom(['/data'], ['/other']),
    temporary: fc.constantFrom(['/data/cache'], ['/var']),
    tcp: fc.constantFrom(['2222:22'], ['8080:80']),
    basic_auth: fc.constant({ ann: hash }),
  },
  { requiredKeys: [] },
);

test('selfman.yaml keeps each VOLUME that is not temporary, and no port bypasses a password', async () => {
  let accepted = 0;

  const property = fc.property(ownService, paths, (settings, volumes) => {
    const text = JSON.stringify({ services: { web: { image: 'a', port: 80, ...settings } } });
    const parsed = parseAppFile(text, { has: () => false, read: () => '' });
    if (!parsed.ok) return;

    const [read] = parsed.value.services;
    const pulled = { ...read, container: { ...read.container, image: { volumes } } };
    if (imageVolumeProblem(pulled) !== undefined) return;

    accepted++;
    const service = withImageVolumes(pulled);
    const lasting = volumes.filter((path) => !settings.temporary?.some((folder) => isIn(path, folder)));

    for (const path of [...lasting, ...(settings.keep ?? [])]) {
      expect(placeOf(service, path), path).toBeDefined();
      expect(service.instances.max).toBe(1);
    }

    if (settings.basic_auth === undefined) return;
    expect(service.basicAuth).toBeDefined();
    expect(publicPortsOf(service).map(({ target }) => target)).not.toContain(80);
  });

  await fc.assert(property, runs);
  expect(accepted).toBeGreaterThan(runs.numRuns / 4);
});

test('an external volume must exist, as in Docker', () => {
  const read = (volumes: string[]) => {
    const file = { services: { web: { image: 'a', volumes: ['old:/data'] } }, volumes: { old: { external: true } } };
    const project = {
      locate: (path) => ({ path, kind: path === 'compose.yaml' ? 'file' : 'missing' }),
      read: () => success(JSON.stringify(file)),
      hide() {},
    };

    return readCompose({
      project,
      files: [],
      envFiles: [],
      profiles: [],
      shell: new Map(),
      folderName: 'shop',
      setup: { secrets: [], volumes },
      domains: [],
    }).plan;
  };

  expect(read([]).error[0].text).toContain('The external volume old does not exist here');
  expect(read(['old']).ok).toBe(true);
});
