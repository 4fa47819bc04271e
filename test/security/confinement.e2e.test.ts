import { spawnSync } from 'node:child_process';
import { beforeAll, expect, test } from 'vitest';
import { processIds, readProcFile } from '../../src/apps/runner/machine/processTable.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';

/* Each kind of workload starts a server on all addresses. The test looks at it from the host, and then ends it. */

const bed = bedForFile({ machines: 2, isOpen: true });

/** Those of Docker. They count only within the user namespace of a container. */
const dockerCapabilities = 0xa80425fbn;
const kernelFiles = ['sys/kernel/core_pattern', 'sys/vm/drop_caches', 'sys/fs/protected_symlinks'].map(
  (name) => `proc/${name}`,
);
const paths = [...kernelFiles, 'usr/bin', 'tmp'];

const deploy = (app, file, more = {}) => deployFiles(bed.first, app, { 'selfman.yaml': JSON.stringify(file), ...more });
const command = (words, probe) => bed.first.selfman(`${words} -- sh -c '${probe}' < /dev/null`);
const web = { command: 'exec busybox httpd -f -p $PORT', instances: 1 };
const withProbe = (probe) => ({ ...web, command: `(${probe}) & ${web.command}` });

const jailed = { isRoot: false, capabilities: 0n, writable: ['tmp'], isReached: false };
const contained = { ...jailed, capabilities: dockerCapabilities };
const exempt = { isRoot: true, capabilities: -1n, writable: paths, isReached: true };

const kinds = [
  ['an instance', jailed, (probe) => deploy('shop', { services: { web: { ...withProbe(probe), keep: 'data' } } })],
  ['run', jailed, (probe) => command('run shop', probe)],
  ['exec', jailed, (probe) => command('exec shop.web', probe)],
  ['a build', jailed, (probe) => deploy('built', { build: probe, services: { web } })],
  [
    'an install script',
    jailed,
    (probe) =>
      deploy(
        'installed',
        { services: { web } },
        { 'package.json': JSON.stringify({ scripts: { postinstall: probe } }) },
      ),
  ],
  ['a release command', jailed, (probe) => deploy('migrated', { release: probe, services: { web } })],
  [
    'a container',
    contained,
    (probe) =>
      deploy('box', {
        services: { web: { image: 'busybox', command: `sh -c '(${probe}) & exec serve 80'`, instances: 1 } },
      }),
  ],
  ['run in a container', contained, (probe) => command('run box', probe)],
  ['exec in a container', contained, (probe) => command('exec box.web', probe)],
  [
    'a Dockerfile',
    contained,
    (probe) => deployFiles(bed.first, 'image', { Dockerfile: `FROM busybox\nRUN ${probe}\n` }),
  ],
  [
    'isolation: none',
    exempt,
    (probe) => deploy('open', { services: { web: { ...withProbe(probe), isolation: 'none' } } }),
  ],
  // Its application is deployed first, because it waits for the next minute.
  ['a job', jailed, async () => undefined],
].map(([name, expected, start], i) => ({ name, expected, start, port: 9_000 + i }));

const serverWords = (port) => `busybox httpd -f -p ${port} -r ${bed.first.namespace}`;
const probeAt = (port) => `${serverWords(port)} || true`;

beforeAll(async () => {
  await (await new Registry(bed).start()).push(await testImage('busybox'), 'busybox');
  await bed.startSystem(undefined, 1);

  const job = { command: probeAt(kinds.at(-1).port), schedule: '* * * * *' };
  await deploy('timed', { services: { web }, jobs: { job } });
}, testMsMax);

/** Returns the ID of the server once it answers within its own network. */
function serverAt(port: number): Promise<number> {
  const line = `${serverWords(port).replaceAll(' ', '\0')}\0`;

  return eventually(async () => {
    const pid = processIds().find((one) => readProcFile(one, 'cmdline') === line);
    await bed.first.run(`nsenter --net --target ${pid} curl --silent http://127.0.0.1:${port}`);
    return pid;
  }, 100_000);
}

test.each(kinds)('JAIL-1 to JAIL-3: $name', async ({ expected, start, port }) => {
  const ended = start(probeAt(port));
  const found = serverAt(port);
  const pid = await Promise.race([found, ended.then(() => found)]);

  const field = (name) => new RegExp(`^${name}:(.*)`, 'm').exec(readProcFile(pid, 'status'))[1].match(/\w+/g) ?? [];
  const ids = ['Uid', 'Gid', 'Groups'].flatMap(field);
  const capabilities = BigInt(`0x${field('CapPrm')}`);

  // `test` only asks by `access`.
  const asUser = [`--reuid=${field('Uid')[0]}`, `--regid=${field('Gid')[0]}`, '--clear-groups', 'test', '-w'];
  const writable = paths.filter(
    (path) => spawnSync('setpriv', [...asUser, path], { cwd: `/proc/${pid}/root` }).status === 0,
  );

  const request = bed.machine('b').run(`curl --silent --connect-timeout 1 http://${bed.first.host}:${port}`);
  const isReached = await request.then(
    () => true,
    () => false,
  );

  process.kill(pid, 'SIGKILL');
  await ended;

  expect({
    isRoot: ids.includes('0'),
    capabilities: capabilities | expected.capabilities,
    writable,
    isReached,
  }).toEqual(expected);
});

test('CONT-3: a container reaches only the services with which it shares a network', async () => {
  const compose = `services:
  front: { image: busybox, networks: [outer] }
  api: { image: busybox, networks: [outer, inner] }
  back: { image: busybox, networks: [inner] }
  cache: { image: "redis:7", networks: [inner] }
networks: { outer: {}, inner: {} }`;
  await deployFiles(bed.first, 'tiers', { 'compose.yaml': compose });

  const addressOf = async (name) => (await command('exec tiers.api', `grep -w ${name}$ /etc/hosts`)).split('\t')[0];
  const container = (await command('exec tiers.back', 'hostname -i')).trim();
  const targets = ['back 80', `${await addressOf('back')} 80`, `${container} 80`, `${await addressOf('cache')} 6379`];
  const probe = [...targets, 'api 80'].map(
    (to) => `timeout 3 nc ${to} -e true 2> /dev/null && echo open || echo closed`,
  );
  const reachedFrom = async (service) => (await command(`exec tiers.${service}`, probe.join('; '))).trim().split('\n');

  await eventually(async () => expect(await reachedFrom('api')).toEqual(Array(5).fill('open')));
  expect(await reachedFrom('front')).toEqual([...targets.map(() => 'closed'), 'open']);
  expect(await command('exec tiers.front', 'env')).not.toContain('redis://');
});

test('an instance writes its kept folder, and the status has no complaint', async () => {
  expect(await command('exec shop.web', 'echo kept > data/file; cat data/file; test -w . || echo read-only')).toBe(
    'kept\nread-only\n',
  );
  expect(await bed.first.selfman('status --json')).not.toMatch(/"kind": "(confinement|open-port)"/);
});
