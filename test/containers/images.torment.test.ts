import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  loseEachMachine,
  recoverFromTotalLoss,
  setUpBackups,
  startWithImages,
} from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf, shellOf, writeFiles } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

test('an image with a password is pinned, has canaries, scales, rolls back and is removed', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest();
  const { first } = bed;
  const registry = await new Registry(bed, 'team:p@ss:word').start();
  const deploy = (more = '') =>
    deployFiles(first, 'shop', {
      'selfman.yaml': `services: { web: { image: "${registry.address}/team/shop", ${more} } }`,
    });
  await registry.push(await testImage('busybox'), 'team/shop');
  await bed.startSystem();

  await expect(deploy()).rejects.toThrow('selfman secrets set shop SELFMAN_REGISTRIES');
  writeFiles(first.home, { login: `team:p@ss:word@${registry.address}\n` });
  await first.selfman('secrets set shop SELFMAN_REGISTRIES < login');
  await deploy();
  expect((await reportOf(first, 'shop')).services[0]!.imageOn).toHaveLength(3);
  expect(await shellOf(first, 'shop', 'env')).not.toContain('p@ss');

  await expect(deploy('command: "false"')).rejects.toThrow('v2 was taken back');

  await first.run(`skopeo copy ${await testImage('busybox')} oci:layout:x`);
  await first.run('umoci config --image layout:x --config.env FROM_IMAGE=moved');
  await registry.push(`oci:${first.home}/layout:x`, 'team/shop');
  expect(await deploy()).toContain('gets some of the requests');
  expect(await shellOf(first, 'shop', 'echo $FROM_IMAGE')).toBe('moved');

  registry.stop();
  await first.selfman('rollback shop');
  await first.selfman('scale shop web=4');
  await eventually(async () => {
    const { instances } = await reportOf(first, 'shop');
    expect(instances.map(({ state, release }) => `${state} ${release}`)).toEqual(Array(4).fill('ready 1'));
  });
  for (const machine of bed.machines) expect(await shellOf(machine, 'shop', 'echo $FROM_IMAGE')).toBe('yes');

  await first.selfman('apps remove shop --forget');
  const left = () =>
    bed.machines.flatMap(({ home }) =>
      ['blobs/sha256', 'layers', 'stacks'].flatMap((name) => readdirSync(join(home, 'a/apps/images', name))),
    );
  await eventually(async () => expect(left()).toEqual([]));
});

test('shared volumes keep their owners through failovers and a total loss', { timeout: testMsMax }, async () => {
  const bed = bedForTest();
  const { first } = bed;
  const registry = await startWithImages(bed, { busybox: 'busybox' }, [7007]);
  await setUpBackups(bed);

  const compose = `services:
  web: { image: busybox, command: serve 80, ports: ["80:80"], volumes: [data:/data], depends_on: { setup: { condition: service_completed_successfully } } }
  side: { image: busybox, command: serve 80, volumes: ["data:/www/data:ro"] }
  setup: { image: busybox, command: sh -c "echo once >> /data/setup", volumes: [data:/data] }
  count: { image: busybox, command: nc -ll -p 7 -e sh -c "echo hi; wc -c", init: true, x-selfman: { tcp: ["7007:7"] } }
volumes: { data: {} }`;
  await deployFiles(first, 'shop', { 'compose.yaml': compose });
  registry.stop();

  // The server speaks first, and answers after the client has ended its output.
  for (const { host } of bed.machines)
    expect(await bed.clients.run(`sh -c 'head -c 5000000 /dev/zero | busybox nc ${host} 7007'`)).toBe('hi\n5000000\n');

  await shellOf(first, 'shop', 'cd /data; mkdir -m 2750 d; touch d/f; chmod 0 d/f; ln -s f d/l; chown -hR 100000:8 d');
  const look = 'cd /data; stat -c "%n %u %g %a" d d/*; wget -qO- side/data/setup; nc count 7';
  const expected = 'd 100000 8 2750\nd/f 100000 8 0\nd/l 100000 8 777\nonce\nhi\n0';
  await first.selfman('backups now', commandMsMax);

  await loseEachMachine(bed, async (machine) => expect(await shellOf(machine, 'shop', look)).toBe(expected));

  await recoverFromTotalLoss(bed);
  await eventually(async () => expect(await shellOf(first, 'shop', look)).toBe(expected.replace('once', 'once\nonce')));
});

/** Adds layers to `layout:x`, with all that depends on the layers below. `layout:base` has the first, `layout:next` one more. */
const layersScript = `set -e
add() { umoci raw add-layer --image layout:x layer.tar; rm -r files; mkdir files; }
pack() { tar -C files --xattrs --xattrs-include='*' -cf layer.tar "$@"; }
mkdir -p files/data/old/sub files/owned
touch files/data/gone files/data/old/sub/hidden; echo shared > files/data/first
touch files/npm; chown 1516583083:4294967294 files/npm
chown 999:8 files/owned; chmod 2750 files/owned
pack data owned npm; add; umoci tag --image layout:x base

mkdir -p files/data/old/sub files/owned files/etc files/caps
touch files/data/.wh.gone files/data/old/.wh..wh..opq files/data/old/sub/new files/data/first files/owned/file
ln files/data/first files/data/second
echo late:x:1234:8::/:/bin/sh > files/etc/passwd
cp /bin/busybox files/caps/grep; setcap cap_net_bind_service=ep files/caps/grep
pack --sort=name data owned/file etc/passwd caps; tar --delete -f layer.tar data/first; add

for i in $(seq 100); do echo $i > files/count; pack count; add; done
echo next > files/count; pack count; umoci raw add-layer --image layout:x --tag next layer.tar`;

test('the layers of an image are applied in order, and unpacked once (CONT-12)', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first, clients } = bed;
  const registry = await startWithImages(bed, {});
  writeFiles(clients.home, { 'layers.sh': layersScript });
  await clients.run(`skopeo copy ${await testImage('busybox')} oci:layout:x`);
  await clients.run('sh layers.sh', commandMsMax);
  for (const tag of ['base', 'x', 'next']) await registry.push(`oci:layout:${tag}`, `layered:${tag}`);

  const inShop = (line: string) => shellOf(first, 'shop', line);
  const layers = () => readdirSync(join(first.home, 'a/apps/images/layers'));
  const deploy = (tag: string) =>
    deployFiles(first, 'shop', {
      'compose.yaml': `services:
  web: { image: "layered:${tag}", user: late, command: serve 8000, ports: ["80:8000"], volumes: [data:/data] }
volumes: { data: {} }`,
    });

  await deploy('x');
  expect(await inShop('cd /data; find * -type f | sort; cat second /count')).toBe(
    'first\nold/sub/new\nsecond\nshared\n100',
  );
  expect(await inShop('id -u; stat -c "%u %g %a" /owned')).toBe('1234\n999 8 2750');
  expect(await inShop('stat -c %u /npm')).toMatch(/^\d{5,8}$/);
  expect(await inShop('/caps/grep CapEff /proc/self/status')).toMatch(/0400$/);

  const before = layers();
  await deploy('next');
  expect(await inShop('cat /count')).toBe('next');
  expect(layers().filter((name) => !before.includes(name))).toHaveLength(1);

  await eventually(async () => expect(readdirSync(join(first.home, 'a/apps/images/stacks'))).toHaveLength(1));
  await deployFiles(first, 'built', { Dockerfile: 'FROM layered:base\nRUN ls /npm > /www/index.html\n' });
  expect(await first.request('built', '/')).toBe('/npm\n');

  registry.stop();
  const second = { 'selfman.yaml': 'services: { web: { image: "layered:next", command: serve 80 } }' };
  await expect(deployFiles(first, 'second', second)).rejects.toThrow('layered:next cannot be checked');
  expect(await deployFiles(first, 'second', second, '--stored-images')).toContain('stays as it was last pulled');
});
