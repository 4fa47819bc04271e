import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { goal } from '../deployedApps.mjs';
import { holderOf, type PartResult, startWithVolume } from './volumeApp.ts';

const megabitsPerSecond = 20;
const ratioMin = 0.8;
const stepMsMax = 900_000;

export async function slowCopy(bed: TestBed, isSmall: boolean): Promise<PartResult> {
  const megabytes = isSmall ? 200 : 1_000;
  const { holder, path, enter } = await startWithVolume(bed);

  const rateOf = async (name: string): Promise<number> => {
    const beganMs = performance.now();
    await holder.run(`${enter} dd if=/dev/urandom of=${path}/${name} bs=1M count=${megabytes} conv=fsync`, stepMsMax);

    return (1_000 * megabytes) / (performance.now() - beganMs);
  };

  await rateOf('warm-up');
  await holderOf(bed);
  const fast = await rateOf('fast');
  await holderOf(bed);

  const { copies, standby } = (await bed.first.data())[0]!;
  const third = copies.find(({ peer }) => peer !== standby)!.peer;
  await bed.network.shape(holder.name, third, { megabitsPerSecond });

  const slow = await rateOf('slow');
  const status = await holder.selfman('status').catch(String);
  const isNamed = status.includes(`its copy on ${third} can follow`);

  return {
    method: `**Slow copy.** dd writes and syncs ${megabytes} MB. It does so again while the link to the copy for which no sync waits carries ${megabitsPerSecond} Mbit/s.`,
    rows: [
      ['a bulk write with fast links, MB/s', fast],
      ['a bulk write with a slow third copy, MB/s', slow],
    ],
    goals: [
      goal('of the rate with a slow third copy', slow / fast, `≥ ${ratioMin}`, slow / fast >= ratioMin),
      goal('slow peers that the status names', Number(isNamed), '1', isNamed),
    ],
  };
}
