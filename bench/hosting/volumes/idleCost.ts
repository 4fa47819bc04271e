import { readFileSync } from 'node:fs';
import { attempt } from '../../../src/foundation/base/index.ts';
import { deployFiles } from '../../../test/fixtures/containers/projects.ts';
import { processesIn } from '../../../test/fixtures/testBed/namespaceProcesses.ts';
import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { goal, pause } from '../deployedApps.mjs';
import { holderOf, type PartResult } from './volumeApp.ts';

const volumeCount = 20;
const megabytesMax = 150;
const percentMax = 2;
const settleMs = 20_000;
const measureSeconds = 20;

interface Cost {
  readonly megabytes: number;
  readonly percent: number;
}

/** Sums a number from a file of each process, for the mean machine. */
function meanOf({ machines }: TestBed, file: string, numberIn: (text: string) => number, only: RegExp): number {
  const read = (pid: number, name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');
  const pids = machines.flatMap(({ namespace }) => [...processesIn(namespace)]);
  const numbers = pids.map(
    (pid) => attempt(() => (only.test(read(pid, 'cmdline')) ? numberIn(read(pid, file)) : 0)) ?? 0,
  );

  return numbers.reduce((sum, one) => sum + one, 0) / machines.length;
}

async function costOf(bed: TestBed, only = /./): Promise<Cost> {
  const ticksIn = (stat: string): number =>
    stat
      .split(') ')[1]!
      .split(' ')
      .slice(11, 15)
      .reduce((sum, one) => sum + Number(one), 0);
  await pause(settleMs);

  const before = meanOf(bed, 'stat', ticksIn, only);
  await pause(1_000 * measureSeconds);

  return {
    percent: (meanOf(bed, 'stat', ticksIn, only) - before) / measureSeconds,
    megabytes: meanOf(bed, 'smaps_rollup', (text) => Number(/^Pss: +(\d+)/m.exec(text)![1]) / 1_024, only),
  };
}

export async function idleCost(bed: TestBed): Promise<PartResult> {
  const deploy = (isKept: boolean): Promise<string> => {
    const services = Array.from(
      { length: volumeCount },
      (_, i) => `  s${i}: { command: sleep 9999, instances: 1, memory: 64 MB${isKept ? `, keep: data${i}` : ''} }`,
    );
    return deployFiles(bed.first, 'shop', { 'selfman.yaml': `services:\n${services.join('\n')}` });
  };

  await bed.startSystem();
  await deploy(false);
  const without = await costOf(bed);

  await deploy(true);
  await holderOf(bed);
  const [all, own] = await Promise.all([costOf(bed), costOf(bed, /blocks\/main|syscall\(/)]);

  const megabytes = all.megabytes - without.megabytes;
  const percent = all.percent - without.percent;
  return {
    method: `**Idle cost.** ${volumeCount} idle services run first without and then with a volume each. The cost is the difference over all processes of the mean peer: their proportional memory, and their processor time in ${measureSeconds} s. The kernel's own share is not included.`,
    rows: [
      ['idle volume process and mounts alone, MB', own.megabytes],
      ['the same, % of a core', own.percent],
    ],
    goals: [
      goal(`MB for ${volumeCount} idle volumes`, megabytes, `≤ ${megabytesMax}`, megabytes <= megabytesMax),
      goal('% of a core for them', percent, `≤ ${percentMax}`, percent <= percentMax),
    ],
  };
}
