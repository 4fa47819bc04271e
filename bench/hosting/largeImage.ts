import { readProcFile } from '../../src/apps/runner/machine/processTable.ts';
import { startWithImages } from '../../test/fixtures/containers/containerBed.ts';
import { deployFiles } from '../../test/fixtures/containers/projects.ts';
import { testImage } from '../../test/fixtures/containers/testImages.ts';
import type { Machine } from '../../test/fixtures/testBed/machine.ts';
import { processesIn } from '../../test/fixtures/testBed/namespaceProcesses.ts';
import type { TestBed } from '../../test/fixtures/testBed/testBed.ts';
import { goal } from './deployedApps.mjs';
import { withTestBed } from './testBedApp.mjs';

const addedMegabytesMax = 100;
const sampleMs = 500;

/** Counts the peer and all that it has started, but not the command `deploy`. */
function megabytesOf({ namespace }: Machine): number {
  const own = [...processesIn(namespace)].filter((pid) => !readProcFile(pid, 'cmdline').includes('\0deploy\0'));
  const sizes = own.map((pid) => Number(/^RssAnon:\s*(\d+)/m.exec(readProcFile(pid, 'status'))?.[1] ?? 0));

  return Math.round(sizes.reduce((sum, one) => sum + one, 0) / 1_024);
}

async function measure(bed: TestBed) {
  const { first, clients, machines } = bed;
  const registry = await startWithImages(bed, { small: 'busybox' });
  const deploy = (name: string) =>
    deployFiles(first, name, { 'selfman.yaml': `services: { web: { image: ${name}, instances: 3 } }` });

  await clients.run('head -c 1G /dev/urandom > random');
  await clients.run(`skopeo copy ${await testImage('busybox')} oci:layout:x`);
  await clients.run('umoci insert --image layout:x random /random');
  await registry.push('oci:layout:x', 'large');
  await deploy('small');

  const before = machines.map(megabytesOf);
  let peaks = before;
  const sampling = setInterval(() => {
    peaks = machines.map((machine, i) => Math.max(peaks[i]!, megabytesOf(machine)));
  }, sampleMs);

  const beganMs = performance.now();
  console.log(await deploy('large').finally(() => clearInterval(sampling)));
  const seconds = Math.round((performance.now() - beganMs) / 1_000);
  const added = peaks.map((peak, i) => peak - before[i]!);
  const most = Math.max(...added);

  return {
    method: `Three peers with TLS on a test bed already run a small image. Peer a pulls one with a layer of 1 GiB of random bytes, and the others get it from a. All unpack and start it, which took ${seconds} s. Memory is the anonymous memory of a peer and all its processes, every ${sampleMs} ms.`,
    columns: ['peer', 'MB before', 'MB at most', 'added'],
    rows: machines.map(({ name }, i) => [name, before[i], peaks[i], added[i]]),
    goals: [goal('MB added on one peer', most, `≤ ${addedMegabytesMax}`, most <= addedMegabytesMax)],
  };
}

export const experiment = {
  title: 'Passing on an image of 1 GB',
  run: () => withTestBed({}, measure),
};
