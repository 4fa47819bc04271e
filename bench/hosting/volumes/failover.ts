import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { median } from '../../store/lab.mjs';
import { goal, pause } from '../deployedApps.mjs';
import { holderOf, type PartResult, startWithVolume } from './volumeApp.ts';

const secondsMax = 10;

/** Returns the seconds from the loss of a machine to the next synced write. */
async function lose(bed: TestBed, role: 'primary' | 'standby'): Promise<number> {
  await bed.first.selfman('status --wait');
  await holderOf(bed);

  const lost = bed.machine((await bed.first.data())[0]![role]);
  const survivor = bed.machines.find((one) => one !== lost)!;
  const beganMs = performance.now();
  await lost.powerOff();

  const writes = (): Promise<boolean> =>
    survivor.request('shop', '/', 'x', 1_000).then(
      () => true,
      () => false,
    );
  while (!(await writes())) await pause(100);
  const seconds = (performance.now() - beganMs) / 1_000;

  await lost.powerOn();
  return seconds;
}

export async function failover(bed: TestBed, isSmall: boolean): Promise<PartResult> {
  await startWithVolume(bed);

  const rounds = isSmall ? 2 : 5;
  const outages: number[] = [];
  const stalls: number[] = [];
  for (let round = 0; round < rounds; round++) {
    outages.push(await lose(bed, 'primary'));
    if (round % 2 === 0) stalls.push(await lose(bed, 'standby'));
  }

  return {
    method: `**Failover.** The machine of the primary is switched off ${rounds} times, and that of the named standby ${stalls.length} times. The time ends with the next synced write of a Node server.`,
    rows: [['longest outage after the loss of the primary, s', Math.max(...outages)]],
    goals: [
      goal(
        's after the loss of the primary, median',
        median(outages),
        `≤ ${secondsMax}`,
        median(outages) <= secondsMax,
      ),
      goal(
        's after the loss of the standby, at most',
        Math.max(...stalls),
        `≤ ${secondsMax}`,
        Math.max(...stalls) <= secondsMax,
      ),
    ],
  };
}
