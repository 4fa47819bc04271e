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
      ['blobs/sha256', 'unpacked'].flatMap((name) => readdirSync(join(home, 'a/apps/images', name))),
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
