import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { processWith } from '../../src/apps/runner/machine/processTable.ts';
import { root } from '../fixtures/checkout.ts';
import { runnerOf, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf, shellOf, writeFiles } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { mountIn } from '../fixtures/testBed/volumeFiles.ts';

const bed = bedForFile({ machines: 1 });
let registry: Registry;
const asRoot = (line: string) => shellOf(bed.first, 'one', line);
const reaches = async (address: string) =>
  (await asRoot(`timeout 3 nc -w 1 ${address.replace(':', ' ')} -e true; echo $?`)) === '0';
const servers = () => [...processesIn(bed.first.namespace)].filter((pid) => processWith(pid)?.name === 'serve');

beforeAll(async () => {
  registry = await startWithImages(bed, { busybox: 'busybox' });

  const other = `services:
  web: { image: busybox, instances: 1, depends_on: [api, plain, data] }
  api: { image: busybox, instances: 1 }
  plain: { command: 'exec busybox httpd -f -p $PORT', instances: 1 }
  data: { store: redis }`;
  await Promise.all([
    deployFiles(bed.first, 'one', {
      'selfman.yaml': 'services: { web: { image: busybox, command: serve 80, keep: /data } }',
    }),
    deployFiles(bed.first, 'other', { 'selfman.yaml': other, 'index.html': 'plain' }),
  ]);
}, testMsMax);

test('root in a container is no user of the host, and sees none of its files (CONT-1)', async () => {
  expect(await asRoot('id -u')).toBe('0');
  expect(servers()).toHaveLength(3);
  for (const pid of servers()) expect(readFileSync(`/proc/${pid}/status`, 'utf8')).toMatch(/^Uid:\s\d{10}/m);

  for (const root of ['', '/host', '/proc/1/root', '/data/..'])
    expect(await asRoot(`ls ${root}${bed.first.home}`)).toContain('No such file');
  expect(await asRoot('ls -l /proc/1/fd')).not.toMatch(/user:|net:|\/sys|selfman/);
  for (const line of ['mount -t tmpfs x /tmp', 'unshare -U true', 'mknod /tmp/disk b 8 0', 'ip link set eth0 down'])
    expect(await asRoot(line)).toMatch(/not permitted|denied/);
});

test('a container reaches the outside and the ingress, but no other port of its peer (CONT-2)', async () => {
  const listening = await bed.first.run('ss --no-header --listening --tcp --numeric');
  const ports = new Set(listening.match(/(?<=:)\d+/g)!.filter((port) => port !== '80'));
  expect(ports.size).toBeGreaterThan(5);

  expect(await reaches(registry.address)).toBe(true);
  expect(await reaches(`${bed.first.address}:80`)).toBe(true);
  for (const host of ['127.0.0.1', '172.29.0.2', '172.29.1.1', bed.first.address])
    for (const port of ports) expect(await reaches(`${host}:${port}`), `${host}:${port}`).toBe(false);
});

test('a container reaches the services of its own application only (CONT-3)', async () => {
  expect(await shellOf(bed.first, 'other', 'wget -qO- $API_URL $PLAIN_URL')).toBe('hello\nplain');
  expect(await shellOf(bed.first, 'other', 'echo $REDIS_URL; (echo PING; sleep 1) | nc data 6379')).toMatch(
    /@data:6379\n-NOAUTH/,
  );

  const addresses = (await shellOf(bed.first, 'other', 'cat /etc/hosts')).match(/^172\S+/gm)!;
  expect(addresses.length).toBeGreaterThan(3);
  for (const address of addresses) expect(await reaches(`${address}:80`), address).toBe(false);
});

test('links in layers write nothing to the host', async () => {
  const { first } = bed;
  const folder = join(first.home, 'links');
  writeFiles(folder, {
    'selfman.yaml': 'services: { web: { image: "docker-archive:image.tar.gz", command: serve 80, keep: /exit } }',
    'upper/exit/planted': 'planted',
  });
  symlinkSync(first.home, join(folder, 'exit'));

  const steps = [
    'skopeo copy docker://busybox oci:layout:x',
    'tar -cf lower.tar exit && umoci raw add-layer --image layout:x lower.tar',
    'tar -cf upper.tar -C upper exit/planted && umoci raw add-layer --image layout:x upper.tar',
    'skopeo copy oci:layout:x docker-archive:image.tar && gzip image.tar && rm -r exit layout',
  ];
  await first.run(`sh -c 'cd links && ${steps.join(' && ')}'`);
  await first.selfman('deploy ./links');

  expect(await shellOf(first, 'links', 'ls /exit/')).toBe('planted');
  expect(existsSync(join(first.home, 'planted'))).toBe(false);
});

test('a link in a volume is copied as a link', async () => {
  await asRoot(`ln -s ${bed.first.home}/a /data/peer`);

  await expect(bed.first.selfman('files get one.web ./stolen web_data/peer/apps/images')).rejects.toThrow(
    'Cannot copy',
  );
  await bed.first.selfman('files get one.web ./copy');
  expect(execFileSync('find', ['copy', '-type', 'l'], { cwd: bed.first.home, encoding: 'utf8' })).toBe(
    'copy/web_data/peer\n',
  );
});

test.each(['peer', 'peer and its runner'])(
  'no container and no mount outlives kill -9 of the %s (CONT-7)',
  async (whom) => {
    const { first } = bed;
    const before = [...processesIn(first.namespace)];
    const states = () => readdirSync(join(first.home, 'a/apps/containers'));
    const statesBefore = states();

    if (whom !== 'peer') process.kill(await runnerOf(first), 'SIGKILL');
    await first.stopPeer('SIGKILL');
    await eventually(async () => expect(before.map(processWith).filter((one) => one?.isDead === false)).toEqual([]));
    expect(readFileSync('/proc/mounts', 'utf8')).not.toMatch(/selfman-container|selfman-bed/);

    await first.startPeer();
    await eventually(async () => expect(await asRoot('ls /data')).toBe('peer'));
    await eventually(async () => expect(states().filter((id) => statesBefore.includes(id))).toEqual([]));
  },
);

test('a link in the place of a volume is not mounted', async () => {
  const mount = `/proc/${await runnerOf(bed.first)}/root${mountIn(join(bed.first.home, 'a'), 'one.web')}`;
  const volume = join(mount, 'own/files/web_data');
  rmSync(volume, { recursive: true });
  symlinkSync('/usr', volume);

  await bed.first.selfman('apps restart one');
  await eventually(async () =>
    expect((await reportOf(bed.first, 'one')).instances[0]!.problem).toContain('is no folder'),
  );
});

test('a private network leaves the shared mounts of the machine alone', async () => {
  const program = `import { PrivateNetwork } from '${root}/dist/apps/runner/drivers/container/network/privateNetwork.js';
    const network = new PrivateNetwork();
    await network.open();
    network.close();`;
  const script = `mkdir outer; mount --make-shared -t tmpfs outer outer; mkdir outer/inner; mount -t tmpfs inner outer/inner
    node open.mjs; cat /proc/mounts`;
  writeFiles(bed.clients.home, { 'open.mjs': program, script });

  expect(await bed.clients.run('unshare --mount sh -e script')).toContain('outer/inner');
});
