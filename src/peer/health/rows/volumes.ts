import { type DataReport, size } from '../../../management/httpApi/index.ts';
import { fillingVolumeShare, minuteMs, preallocatedBytesMin, secondMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { listed, percent } from '../words.ts';
import { about, dataOf } from './data.ts';

export const volumeRows: readonly Row[] = [
  row({
    id: 'volume-full/APP.NAME',
    severity: 'critical',
    alert: { name: 'VolumeFull', afterMs: 10 * secondMs },
    when: 'the files of a volume cannot grow for lack of space or inodes, or because of its limit',
    nextStep: 'Delete files in the volume, free some space on that disk, or raise `keep_limit`. See `selfman disk`.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.isFull)
          yield about(data, `cannot grow, because ${data.fullReason ?? `the disk of ${data.primary} is nearly full`}`);
    },
  }),
  row({
    id: 'volume-damage/APP.NAME',
    severity: 'warning',
    alert: { name: 'VolumeCopiesDiffer', afterMs: 10 * secondMs },
    when: 'the copies of a volume differ, and no two agree',
    nextStep: 'Check the disks of its peers, and the data of the application. Restore a backup if that is damaged.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.isDisputed) yield about(data, 'has copies that differ, and no two agree');
    },
  }),
  row({
    id: 'volume-filling/APP.NAME',
    severity: 'warning',
    alert: { name: 'VolumeFilling', afterMs: 2 * minuteMs },
    when: `a volume uses more than ${percent(fillingVolumeShare)} of its inodes, or of its limit`,
    nextStep: 'Delete files in the volume, or raise `keep_limit`.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps)) {
        const use = data.usage && highUseOf(data.usage);
        if (use !== undefined) yield about(data, `uses ${use}`);
      }
    },
  }),
  row({
    id: 'volume-preallocated/APP.NAME',
    severity: 'warning',
    alert: { name: 'VolumePreallocated', afterMs: 2 * minuteMs },
    when: `the files of a volume have preallocated over ${size(preallocatedBytesMin)}, and more than its disk has left`,
    nextStep: 'Let the application preallocate less, or give it a `keep_limit`.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps)) {
        const { preallocatedBytes = 0, diskRoomBytes = 0 } = data.usage ?? {};
        if (preallocatedBytes <= Math.max(preallocatedBytesMin, diskRoomBytes)) continue;

        const rest = `${size(diskRoomBytes)} for the volumes on ${data.primary}`;
        yield about(data, `has preallocated ${size(preallocatedBytes)}, which leaves ${rest}`);
      }
    },
  }),
  row({
    id: 'volume-slow-copy/APP.NAME',
    severity: 'warning',
    alert: { name: 'VolumeCopySlow', afterMs: 5 * minuteMs },
    when: 'a copy of a volume has fallen behind its writes',
    nextStep: 'It catches up when the writes slow down. Check the link and the disk of that peer.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.slowPeers)
          yield about(data, `is written faster than its copy on ${listed(data.slowPeers)} can follow`);
    },
  }),
  row({
    id: 'volume-bad-copy/APP.NAME',
    severity: 'warning',
    alert: { name: 'VolumeCopyBad', afterMs: minuteMs },
    when: 'a copy of a volume has failed its check, or its files were deleted',
    nextStep: 'It is made anew once another copy has mounted. Without another one, run `selfman backups now`.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps)) if (data.defect) yield about(data, `is at risk: ${data.defect}`);
    },
  }),
  row({
    id: 'volume-loss/APP.NAME',
    severity: 'critical',
    alert: { name: 'VolumeDataDamaged', afterMs: 10 * secondMs },
    when: 'within the last day, a volume had [damage that no copy could undo](folders.md#damage)',
    nextStep: 'Check its files, and restore a backup if needed. Deleting the named folder ends this condition.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps)) if (data.incident) yield about(data, `may have lost data: ${data.incident}`);
    },
  }),
];

function highUseOf({
  usedBytes,
  limitBytes,
  inodes,
  freeInodes,
}: NonNullable<DataReport['usage']>): string | undefined {
  const inodeShare = 1 - freeInodes / inodes;
  if (inodeShare > fillingVolumeShare) return `${percent(inodeShare)} of its ${inodes} inodes`;
  if (limitBytes === undefined || usedBytes <= fillingVolumeShare * limitBytes) return undefined;

  return `${percent(usedBytes / limitBytes)} of its keep_limit of ${size(limitBytes)}`;
}
