import { readFileSync } from 'node:fs';
import type { TestBed } from '../../test/fixtures/testBed/testBed.ts';
import { requirePackages } from '../shared/packages.mjs';
import { median } from '../store/lab.mjs';
import { goal, pause } from './deployedApps.mjs';
import { withTestBed } from './testBedApp.mjs';
import { type MountedFolder, startWithVolume } from './volumes/volumeApp.ts';
import { checkoutOf, versions } from './wholeApps/system.ts';

const gigabytes = 1;
const seconds = 1;
/** Syncs are short and vary most, so they have more rounds. */
const syncRoundsFactor = 3;
const tickSeconds = 0.01;
/** Copies that have fallen behind catch up, and their work counts. */
const catchUpMs = 3_000;

/** `isHigherBetter`: its goal is a least ratio, not a largest one. */
const figures = {
  read: { name: 'reading with a cold cache, MB/s', goal: 2, isHigherBetter: true },
  smallReads: { name: 'direct reads of 4 KiB a second' },
  writeSeconds: { name: 'a written GB, s', goal: 0.6 },
  writeCpu: { name: 'a written GB, s of CPU', goal: 0.6 },
  overwriteMs: { name: 'a sync after an overwrite, ms', goal: 0.6 },
  overwriteCpu: { name: 'a sync after an overwrite, ms of CPU', goal: 0.6 },
  appendMs: { name: 'a sync after an append, ms', goal: 0.6 },
  appendCpu: { name: 'a sync after an append, ms of CPU', goal: 0.6 },
} as const;

type Figure = keyof typeof figures;
type Sample = Partial<Record<Figure, number>>;

const largeFile = (round: number): string => `--name=large${round} --size=${gigabytes * 1e9} --bs=1000k`;
const timed = `--time_based --runtime=${seconds} --bs=4k`;

/** Counts the whole computer, with the threads and the interrupts of its kernel. */
function busySeconds(): number {
  const [user, nice, system, , , hard, soft] = readFileSync('/proc/stat', 'utf8').split(/\s+/).slice(1).map(Number);

  return tickSeconds * (user! + nice! + system! + hard! + soft!);
}

async function fio({ holder, path, enter }: MountedFolder, options: string, afterMs = 0) {
  const before = busySeconds();
  const output = await holder.run(`${enter} fio --directory=${path} --fallocate=none --output-format=json ${options}`);
  await pause(afterMs);

  const [{ read, write, job_runtime: ms }] = JSON.parse(output).jobs;
  return { read, writes: write.total_ios, ms, cpuSeconds: busySeconds() - before };
}

/** Each round writes new blocks, as a new file does. */
async function writeFile(folder: MountedFolder, round: number): Promise<Sample> {
  const { ms, cpuSeconds } = await fio(folder, `${largeFile(round)} --rw=write --end_fsync=1`, catchUpMs);

  return { writeSeconds: ms / 1_000 / gigabytes, writeCpu: cpuSeconds / gigabytes };
}

async function readFile(folder: MountedFolder, round: number): Promise<Sample> {
  const { read } = await fio(folder, `${largeFile(round)} --rw=read --invalidate=1`);

  return { read: read.bw_bytes / 1e6 };
}

async function readSectors(folder: MountedFolder, round: number): Promise<Sample> {
  const { read } = await fio(folder, `${largeFile(round)} ${timed} --rw=randread --direct=1`);

  return { smallReads: read.iops };
}

async function overwrite(folder: MountedFolder): Promise<Sample> {
  const { ms, writes, cpuSeconds } = await fio(folder, `${largeFile(0)} ${timed} --size=4m --rw=write --fdatasync=1`);

  return { overwriteMs: ms / writes, overwriteCpu: (1_000 * cpuSeconds) / writes };
}

async function append(folder: MountedFolder): Promise<Sample> {
  const options = `--name=log --size=1g --create_on_open=1 ${timed} --rw=write --fsync=1 --unlink=1`;
  const { ms, writes, cpuSeconds } = await fio(folder, options);

  return { appendMs: ms / writes, appendCpu: (1_000 * cpuSeconds) / writes };
}

/** Returns the samples of each folder. The speed of a shared computer drifts, so the folders take turns in each step. */
async function sample(folders: readonly MountedFolder[], rounds: number): Promise<readonly Sample[][]> {
  const samples = new Map(folders.map((folder) => [folder, [] as Sample[]]));

  for (const step of [writeFile, readFile, readSectors, overwrite, append]) {
    const count = step === overwrite || step === append ? syncRoundsFactor * rounds : rounds;

    for (let round = 0; round < count; round++)
      for (const folder of round % 2 === 0 ? folders : folders.toReversed())
        samples.get(folder)!.push(await step(folder, round));
  }

  return [...samples.values()];
}

async function compare(beds: readonly TestBed[], rounds: number) {
  const folders: MountedFolder[] = [];
  for (const [i, bed] of beds.entries()) folders.push(await startWithVolume(bed, checkoutOf(versions[i]!)));
  folders.push({ holder: beds[0]!.first, path: beds[0]!.first.home, enter: '' });

  const samples = await sample(folders, rounds);
  const rows = [];
  const goals = [];
  for (const [key, figure] of Object.entries(figures) as [Figure, (typeof figures)[Figure]][]) {
    const values = samples.map((all) => all.flatMap((one) => one[key] ?? []));
    const [own = [], released = []] = values;
    const ratio = median(own.map((value, i) => value / released[i]!));
    rows.push([figure.name, ...values.map(median), ratio]);

    if (!('goal' in figure)) continue;
    const isMet = 'isHigherBetter' in figure ? ratio >= figure.goal : ratio <= figure.goal;
    goals.push(
      goal(
        `of ${versions[1]}: ${figure.name}`,
        ratio,
        `${'isHigherBetter' in figure ? '≥' : '≤'} ${figure.goal}`,
        isMet,
      ),
    );
  }

  return {
    method: `Two systems of three peers with TLS share the cores and the disk of one computer, and each has a volume with three copies. fio writes and syncs a new file of ${gigabytes} GB, reads it, and then writes and syncs 4 KiB at a time for ${seconds} s. CPU is that of the whole computer, with all copies and the idle system. Medians of ${rounds} rounds in alternating order, and of ${syncRoundsFactor * rounds} for syncs.`,
    columns: ['', ...versions, 'plain folder', `of ${versions[1]}`],
    rows,
    goals,
  };
}

export const experiment = {
  title: 'The speed of a volume',
  parts: [],

  run({ isSmall }: { readonly isSmall: boolean }) {
    requirePackages(['fio']);

    return withTestBed({}, (own: TestBed) =>
      withTestBed({}, (released: TestBed) => compare([own, released], isSmall ? 1 : 5)),
    );
  },
};
