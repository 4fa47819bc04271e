import { join } from 'node:path';
import { builtCommit } from '../../test/fixtures/builtCommit.ts';
import { root } from '../../test/fixtures/checkout.ts';
import { setUpBackups } from '../../test/fixtures/containers/containerBed.ts';
import { deployFiles } from '../../test/fixtures/containers/projects.ts';
import { Registry } from '../../test/fixtures/containers/registry.ts';
import { testImage } from '../../test/fixtures/containers/testImages.ts';
import type { Machine } from '../../test/fixtures/testBed/machine.ts';
import { commandMsMax } from '../../test/fixtures/testBed/terminal.ts';
import type { TestBed } from '../../test/fixtures/testBed/testBed.ts';
import { goal, pause } from './deployedApps.mjs';
import { withTestBed } from './testBedApp.mjs';

const release = '51815f45';
const layerMegabytes = { old: 800, new: 10 } as const;
const addedMegabytesMax = 50;
const sampleMs = 500;

/** In bytes, or in MB for a difference. The lists have a number for each peer. */
interface Counts {
  readonly peak: readonly number[];
  readonly disk: readonly number[];
  readonly received: readonly number[];
  readonly repository: number;
}

async function bytesIn(machine: Machine, folder: string): Promise<number> {
  // Files vanish during the walk.
  return Number.parseInt(await machine.run(`sh -c 'du -sxB1 ${folder} 2> /dev/null || true'`), 10);
}

async function receivedBy(machine: Machine): Promise<number> {
  return Number(await machine.run('cat /sys/class/net/eth0/statistics/rx_bytes'));
}

/** The unpacked files of the former version are removed after a rollout, so the end alone would hide a second copy. */
async function countDuring({ machines, first, folder }: TestBed, work: Promise<unknown>): Promise<Counts> {
  const isDone = work.then(() => true);
  let peak = machines.map(() => 0);
  let disk = peak;

  for (let isLast = false; !isLast;) {
    isLast = await Promise.race([isDone, pause(sampleMs).then(() => false)]);
    disk = await Promise.all(machines.map((machine) => bytesIn(machine, 'a')));
    peak = disk.map((bytes, i) => Math.max(bytes, peak[i]!));
  }

  return {
    peak,
    disk,
    received: await Promise.all(machines.map(receivedBy)),
    repository: await bytesIn(first, join(folder, 'repository')),
  };
}

function megabytesBetween(before: Counts, after: Counts): Counts {
  const added = (from: number, to: number) => Math.round((to - from) / 1e6);

  return {
    peak: after.peak.map((bytes, i) => added(before.disk[i]!, bytes)),
    disk: after.disk.map((bytes, i) => added(before.disk[i]!, bytes)),
    received: after.received.map((bytes, i) => added(before.received[i]!, bytes)),
    repository: added(before.repository, after.repository),
  };
}

/** Adds a layer of random bytes to the image, deploys that, and backs it up. */
async function deployLayer(bed: TestBed, registry: Registry, tag: keyof typeof layerMegabytes): Promise<Counts> {
  const { first, clients } = bed;
  await clients.run(`head -c ${layerMegabytes[tag]}MB /dev/urandom > random`);
  await clients.run(`umoci insert --image layout:x random /${tag}`);
  await registry.push('oci:layout:x', `large:${tag}`);

  const files = { 'selfman.yaml': `services: { web: { image: "large:${tag}", instances: 3 } }` };
  const saved = deployFiles(first, 'large', files).then(() => first.selfman('backups now', commandMsMax));

  return countDuring(bed, saved);
}

function costsOf(checkout: string): Promise<Counts> {
  return withTestBed({}, async (bed: TestBed) => {
    const registry = await new Registry(bed).start();
    await bed.startSystem(checkout);
    await setUpBackups(bed);
    await bed.clients.run(`skopeo copy ${await testImage('busybox')} oci:layout:x`);

    const before = await deployLayer(bed, registry, 'old');
    if (before.repository < layerMegabytes.old * 1e6) throw new Error('The backup lacks the first image.');

    return megabytesBetween(before, await deployLayer(bed, registry, 'new'));
  });
}

function rowOf(name: string, { peak, disk, received, repository }: Counts): readonly (string | number)[] {
  return [name, peak.join(', '), disk.join(', '), received.join(', '), repository];
}

async function measure() {
  const ours = await costsOf(root);
  const released = await costsOf(builtCommit(release));
  const atMost = (what: string, most: number) => goal(what, most, `≤ ${addedMegabytesMax}`, most <= addedMegabytesMax);

  return {
    method: `Three peers with TLS on a test bed run an image with a layer of ${layerMegabytes.old} MB of random bytes, and have backed it up. Then a version with a further layer of ${layerMegabytes.new} MB is deployed through peer a, and backed up. Disk is the growth of a peer's whole folder, sampled with pauses of ${sampleMs} ms until that backup has ended. Received bytes are all that reach its network interface meanwhile, also from the registry. The repository is a folder.`,
    columns: ['version', 'most MB of disk on a, b, c', 'at the end', 'MB received by a, b, c', 'MB in the repository'],
    rows: [rowOf('this commit', ours), rowOf(release, released)],
    goals: [
      atMost('MB of disk on one peer', Math.max(...ours.peak)),
      atMost('MB received by one peer', Math.max(...ours.received)),
      atMost('MB in the repository', ours.repository),
    ],
  };
}

export const experiment = {
  title: 'A new layer of 10 MB on an image of 800 MB',
  run: measure,
};
