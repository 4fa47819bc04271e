import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { goal } from '../deployedApps.mjs';
import { holderOf, type PartResult, startWithVolume } from './volumeApp.ts';

const shareMax = 0.1;
const stepMsMax = 900_000;

async function secondsOf(step: Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await step;

  return (performance.now() - beganMs) / 1_000;
}

export async function returningCopy(bed: TestBed, isSmall: boolean): Promise<PartResult> {
  const megabytes = isSmall ? 500 : 5_000;
  const { holder, path, enter } = await startWithVolume(bed);
  const fio = (folder: string, words: string): Promise<string> =>
    holder.run(
      `${enter} fio --name=pages --directory=${folder} --size=${megabytes}M --end_fsync=1 ${words}`,
      stepMsMax,
    );

  const rates: number[] = [];
  for (const folder of [path, holder.home])
    rates.push(megabytes / (await secondsOf(fio(folder, '--rw=write --bs=1M'))));
  await holderOf(bed);

  const away = bed.machines.findLast((one) => one !== holder)!;
  await away.powerOff();
  await fio(path, `--rw=randwrite --bs=16k --io_size=${megabytes / 100}M --refill_buffers --randseed=2`);

  const before = bed.network.sentBytes(holder.name, away.name);
  const seconds = await secondsOf(away.powerOn().then(() => holderOf(bed)));
  const share = (bed.network.sentBytes(holder.name, away.name) - before) / (megabytes * 2 ** 20);

  return {
    method: `**Repair.** fio writes and syncs ${megabytes} MB. While one machine is off, it rewrites 1% in scattered pages of 16 KiB. All bytes from the primary to that machine count until its copy follows again.`,
    rows: [
      ['writing a large file, MB/s', ...rates],
      ['until the returning copy follows, s', seconds],
    ],
    goals: [goal('of the volume sent to a returning copy', share, `≤ ${shareMax}`, share <= shareMax)],
  };
}
