import { expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, instanceOf } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

const compose = 'services:\n  web: { image: busybox, ports: ["80"], volumes: [/data] }\n';

test('a container with a volume outlasts the loss of other machines, and says why it stops when it is cut off', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest();
  await startWithImages(bed, { busybox: 'busybox' });
  await deployFiles(bed.first, 'box', { 'compose.yaml': compose });

  const { peer, id } = await instanceOf(bed.first, 'box', 'web');
  const holder = bed.machine(peer);
  const others = bed.machines.filter((one) => one !== holder);
  const log = () => holder.run(`sh -c 'cat a/apps/run/box.${id}/log*'`);

  for (const lost of others) {
    await holder.selfman('status --wait', commandMsMax);
    await lost.powerOff();
    await pause(45_000);
    await lost.powerOn();
  }
  expect((await log()).match(/serving as/g)).toHaveLength(1);

  for (const other of others) bed.network.cut(holder.name, other.name);
  await eventually(async () => expect(await log()).toContain('has lost contact with the majority'));
});
