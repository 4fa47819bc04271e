import { readFileSync } from 'node:fs';
import type { TestBed } from '../../test/fixtures/testBed/testBed.ts';
import { requirePackages } from '../shared/packages.mjs';
import { median } from '../store/lab.mjs';
import { goal, pause } from './deployedApps.mjs';
import { withTestBed } from './testBedApp.mjs';
import { type MountedFolder, startWithVolume } from './volumes/volumeApp.ts';
import { checkoutOf, versions } from './wholeApps/system.ts';

const gigabytes = 1;
const seconds = 3;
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

type Round = Record<keyof typeof figures, number>;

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

async function measure(folder: MountedFolder): Promise<Round> {
  const large = `--name=large --size=${gigabytes * 1e9} --bs=1000k`;
  const timed = `--time_based --runtime=${seconds} --bs=4k`;

  const written = await fio(folder, `${large} --rw=write --end_fsync=1`, catchUpMs);
  const { read } = await fio(folder, `${large} --rw=read --invalidate=1`);
  const small = await fio(folder, `${large} ${timed} --rw=randread --direct=1`);
  const overwritten = await fio(folder, `${large} ${timed} --size=4m --rw=write --fdatasync=1`);
  const appended = await fio(
    folder,
    `--name=log --size=1g --create_on_open=1 ${timed} --rw=write --fsync=1 --unlink=1`,
  );

  return {
    read: read.bw_bytes / 1e6,
    smallReads: small.read.iops,
    writeSeconds: written.ms / 1_000 / gigabytes,
    writeCpu: written.cpuSeconds / gigabytes,
    overwriteMs: overwritten.ms / overwritten.writes,
    overwriteCpu: (1_000 * overwritten.cpuSeconds) / overwritten.writes,
    appendMs: appended.ms / appended.writes,
    appendCpu: (1_000 * appended.cpuSeconds) / appended.writes,
  };
}

async function compare(beds: readonly TestBed[], rounds: number) {
  const folders: MountedFolder[] = [];
  for (const [i, bed] of beds.entries()) folders.push(await startWithVolume(bed, checkoutOf(versions[i]!)));
  folders.push({ holder: beds[0]!.first, path: beds[0]!.first.home, enter: '' });

  const results = new Map(folders.map((folder) => [folder, [] as Round[]]));
  for (let round = 0; round < rounds; round++)
    for (const folder of round % 2 === 0 ? folders : folders.toReversed()) {
      // Each round writes new blocks, as a new file does.
      await folder.holder.run(
        `${folder.enter} find ${folder.path} -maxdepth 1 -name 'large.*' -exec mv {} {}.${round} ';'`,
      );
      results.get(folder)!.push(await measure(folder));
    }

  const [own = [], released = []] = results.values();
  const rows = [];
  const goals = [];
  for (const [key, figure] of Object.entries(figures) as [keyof Round, (typeof figures)[keyof Round]][]) {
    const ratio = median(own.map((round, i) => round[key] / released[i]![key]));
    rows.push([figure.name, ...[...results.values()].map((all) => median(all.map((round) => round[key]))), ratio]);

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
    method: `Two systems of three peers with TLS share the cores and the disk of one computer, and each has a volume with three copies. fio writes and syncs a new file of ${gigabytes} GB, reads it, and then writes and syncs 4 KiB at a time for ${seconds} s. CPU is that of the whole computer, with all copies and the idle system. Medians of ${rounds} rounds in alternating order.`,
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
