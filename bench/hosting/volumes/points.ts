import { join } from 'node:path';
import { shellWord } from '../../../src/foundation/base/index.ts';
import { pause } from '../../../test/fixtures/peers/processes.ts';
import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { median } from '../../store/lab.mjs';
import { goal } from '../deployedApps.mjs';
import { Server } from './mariaDb.ts';
import { holderOf, type MountedFolder, type PartResult, startWithVolume } from './volumeApp.ts';

const commandMsMax = 1_800_000;
const keptPoints = 5;
const changedMegabytes = 50;
const writeSeconds = 5;

/** Prints the longest synced write in milliseconds. */
const writer = `const fs = require('fs');
const file = fs.openSync(process.argv[1], 'w');
let longest = 0;
for (const end = Date.now() + ${writeSeconds * 1_000}; Date.now() < end; ) {
  const began = performance.now();
  fs.writeSync(file, 'x', 0);
  fs.fsyncSync(file);
  longest = Math.max(longest, performance.now() - began);
}
console.log(longest);`;

/** Overwrites blocks of 64 KiB all over a file. */
const changer = `const fs = require('fs');
const file = fs.openSync(process.argv[1], 'r+');
const count = ${changedMegabytes * 16};
const step = Math.floor(fs.fstatSync(file).size / count / 65536) * 65536;
for (let i = 0; i < count; i++) fs.writeSync(file, Buffer.alloc(65536, 1), 0, 65536, i * step);
fs.fsyncSync(file);`;

class Bench {
  readonly #bed: TestBed;
  readonly #volume: MountedFolder;

  constructor(bed: TestBed, volume: MountedFolder) {
    this.#bed = bed;
    this.#volume = volume;
  }

  run(line: string): Promise<string> {
    const { holder, enter, path } = this.#volume;

    return holder.run(`${enter} sh -c ${shellWord(`cd ${path} && ${line}`)}`, commandMsMax);
  }

  async grow(megabytes: number): Promise<void> {
    await this.run(`head -c ${megabytes}M /dev/urandom >> large && sync large`);
    await holderOf(this.#bed);
  }

  async takePoint(): Promise<string> {
    return /point (p\d+)/.exec(await this.#bed.first.selfman('points create shop'))![1]!;
  }

  async deletePoints(): Promise<void> {
    for (const { name } of JSON.parse(await this.#bed.first.selfman('points shop --json')))
      await this.#bed.first.selfman(`points delete shop ${name}`);
    await pause(3_000);
  }

  /** Returns the median of the longest write while a point is taken. */
  async holdMs(rounds: number): Promise<number> {
    const all: number[] = [];

    while (all.length < rounds) {
      const writing = this.run(`node -e ${shellWord(writer)} small`);
      await pause(500);
      await this.takePoint();
      all.push(Number(await writing));
    }

    return median(all);
  }

  /** Returns the time of the whole command, until the application serves again. */
  async undoSeconds(): Promise<number> {
    const sum = await this.run('cksum large');
    const point = await this.takePoint();
    await this.run(`node -e ${shellWord(changer)} large`);

    const beganMs = performance.now();
    await this.#bed.first.selfman(`apps restore shop --point ${point}`, commandMsMax);
    const seconds = (performance.now() - beganMs) / 1_000;

    if ((await this.run('cksum large')) !== sum) throw new Error('The restored file differs.');
    return seconds;
  }

  /** Returns the rates without points, and right after the last of several. */
  async rates(server: Server): Promise<readonly [number, number]> {
    const rate = async (): Promise<number> =>
      Number(/transactions:.*\((\S+)/.exec(await server.sysbench('--threads=8 oltp_read_write run'))![1]);

    await this.deletePoints();
    const plain = await rate();
    for (let i = 0; i < keptPoints; i++) await this.takePoint();

    return [plain, await rate()];
  }
}

export async function points(bed: TestBed, isSmall: boolean): Promise<PartResult> {
  const rounds = isSmall ? 1 : 5;
  const [small, large] = isSmall ? [100, 200] : [500, 5_000];
  const volume = await startWithVolume(bed);
  const bench = new Bench(bed, volume);

  await bench.grow(small!);
  const smallMs = await bench.holdMs(rounds);
  await bench.grow(large! - small!);
  const largeMs = await bench.holdMs(rounds);
  const undoSeconds = await bench.undoSeconds();

  const server = await new Server(volume.holder, 'volume').start(
    '--skip-networking',
    join(volume.path, 'db'),
    volume.enter,
  );
  for (const step of ['prepare', 'run']) await server.sysbench(`oltp_read_write ${step}`);

  const pairs: (readonly [number, number])[] = [];
  while (pairs.length < rounds) pairs.push(await bench.rates(server));
  const ratio = median(pairs.map(([plain, kept]) => kept / plain));

  return {
    method: `**Restore points.** A hold is the longest synced write while a point is taken, as the median of ${rounds}. The undo is one \`apps restore\` until the application serves, after ${changedMegabytes} MB in blocks of 64 KiB have changed all over a file. MariaDB runs oltp_read_write with 8 threads, in ${rounds} pairs: without points, and right after the last of ${keptPoints}, when each block is still to be copied.`,
    rows: [
      [`hold with ${small} MB, ms`, smallMs],
      [`hold with ${large} MB, ms`, largeMs],
      [`undo of ${changedMegabytes} MB, s`, undoSeconds],
      ['oltp_read_write without points, a second', median(pairs.map(([plain]) => plain))],
      [`oltp_read_write with ${keptPoints} points, a second`, median(pairs.map(([, kept]) => kept))],
    ],
    goals: [
      goal(`ms of the hold with ${large} MB`, largeMs, '≤ 1000', largeMs <= 1_000),
      goal(`of the hold with ${small} MB`, largeMs / smallMs, '≤ 2', largeMs <= 2 * smallMs),
      goal(`of MariaDB's rate with ${keptPoints} points`, ratio, '≥ 0.85', ratio >= 0.85),
      goal(`s to undo ${changedMegabytes} MB`, undoSeconds, '≤ 30', undoSeconds <= 30),
    ],
  };
}
