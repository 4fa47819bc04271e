import { size } from '../../../management/httpApi/index.ts';
import { forecastOf } from '../diskForecast.ts';
import {
  diskTrendDaysMax,
  fillingDiskBytes,
  fillingDiskShare,
  fullDiskBytes,
  hangingSyncMs,
  minuteMs,
  secondMs,
  slowSyncMs,
} from '../limits.ts';
import type { ObservedPeer, RowContext } from '../observation.ts';
import { type Row, row } from '../row.ts';
import { counted, percent, seconds } from '../words.ts';

export const diskRows: readonly Row[] = [
  row({
    id: 'disk-full/PEER',
    severity: 'critical',
    alert: { name: 'DiskFull', afterMs: 10 * secondMs },
    when: `a disk has less than ${size(fullDiskBytes)} free, or a cell refuses writes for lack of space`,
    nextStep: 'Free some space on it: `selfman disk` shows what takes it. Writes continue by themselves.',
    source: 'peers',
    *find(peers, context) {
      for (const { name } of peers.filter((peer) => fillOf(peer, context) === 'full'))
        yield { name, cause: `The disk of peer ${name} is full` };
    },
  }),
  row({
    id: 'disk-filling/PEER',
    severity: 'warning',
    alert: { name: 'DiskFilling', afterMs: 2 * minuteMs },
    when: `a disk is more than ${percent(fillingDiskShare)} full, or has less than ${size(fillingDiskBytes)} free. Inodes count as space`,
    nextStep: 'Free some space on it, or enlarge it. `selfman disk` shows what takes it, and whether inodes are short.',
    source: 'peers',
    *find(peers, context) {
      // It lasts while the disk is full, so that its alert is not resolved when things get worse.
      for (const { name, load } of peers.filter((peer) => ['filling', 'full'].includes(fillOf(peer, context)))) {
        if (load === undefined) continue;
        yield {
          name,
          cause: `The disk of peer ${name} is ${percent(load.diskUsed)} full, and has ${size(load.diskFreeBytes)} free`,
        };
      }
    },
  }),
  row({
    id: 'disk-trend/PEER',
    severity: 'warning',
    alert: { name: 'DiskWillFill', afterMs: 30 * minuteMs },
    when: `a disk loses space on most days, and at that rate will be full within ${diskTrendDaysMax} days`,
    nextStep: 'Free some space on it, or enlarge it. `selfman disk` shows what takes it.',
    source: 'machine',
    *find({ peer, diskSamples = [] }) {
      const forecast = forecastOf(diskSamples);
      if (forecast === undefined || forecast.daysLeft > diskTrendDaysMax) return;

      const loss = size(forecast.dailyLossBytes);
      const time = counted(Math.max(1, Math.ceil(forecast.daysLeft)), 'day');
      yield { name: peer, cause: `The disk of peer ${peer} loses ${loss} a day, and will be full within ${time}` };
    },
  }),
  row({
    id: 'disk-goal/PEER',
    severity: 'info',
    when: 'a disk is above `goals.disk`, so it gets no more copies of cells',
    nextStep: 'Free some space on it, or add a peer.',
    source: 'peers',
    *find(peers, context) {
      const goal = percent(context.settings.diskMax);
      for (const { name, load } of peers.filter((peer) => fillOf(peer, context) === 'above goal'))
        yield { name, cause: `The disk of peer ${name} is ${percent(load!.diskUsed)} full, and the goal is ${goal}` };
    },
  }),
  row({
    id: 'disk-slow/PEER',
    severity: 'warning',
    alert: { name: 'DiskSlow', afterMs: 5 * minuteMs },
    when: `a sync takes ${slowSyncMs} ms, or 15 ms and 8 times the median of all peers`,
    nextStep: 'Look for other programs that use the disk, or replace it.',
    source: 'peers',
    *find(peers) {
      for (const { name, load, typicalSyncMs } of peers) {
        if (load === undefined || (typicalSyncMs === undefined && load.syncMs < slowSyncMs)) continue;

        const usual = typicalSyncMs === undefined ? '' : `, and ${typicalSyncMs.toFixed(1)} ms on a typical peer`;
        yield { name, cause: `The disk of peer ${name} is slow: a sync takes ${Math.round(load.syncMs)} ms${usual}` };
      }
    },
  }),
  row({
    id: 'disk-hanging/PEER',
    severity: 'critical',
    alert: { name: 'DiskHanging', afterMs: 10 * secondMs },
    when: `a write has not returned for ${seconds(hangingSyncMs)}`,
    nextStep: 'Read `dmesg` on that machine. Switch it off if the disk does not recover.',
    source: 'machine',
    *find({ peer, pendingSyncMs }) {
      if (pendingSyncMs < hangingSyncMs) return;
      yield { name: peer, cause: `The disk of peer ${peer} hangs: a write has waited for ${seconds(pendingSyncMs)}` };
    },
  }),
];

function fillOf(
  { name, load }: ObservedPeer,
  { status, settings }: RowContext,
): 'full' | 'filling' | 'above goal' | 'roomy' | 'unmeasured' {
  // A quota can refuse writes although the disk has space.
  if (status.cells.some(({ isFull, leader }) => isFull && leader === name)) return 'full';
  if (load === undefined || load.diskUsed + load.diskFreeBytes === 0) return 'unmeasured';

  if (load.diskFreeBytes < fullDiskBytes) return 'full';
  if (load.diskFreeBytes < fillingDiskBytes || load.diskUsed > fillingDiskShare) return 'filling';
  return load.diskUsed > settings.diskMax ? 'above goal' : 'roomy';
}
