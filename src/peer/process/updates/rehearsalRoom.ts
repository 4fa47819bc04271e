/** A rehearsal leaves production its room on the disks. */
import { setTimeout as pause } from 'node:timers/promises';
import { isDataSet, partsOfDataName } from '../../../apps/hosting/index.ts';
import { size } from '../../../management/autopilot/index.ts';
import type { DataReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { roomPollMs, spareBytesMin } from './limits.ts';

/** Returns why the peers with this data cannot hold it a second time, as a clause. */
export async function shortageFor(data: readonly DataReport[], records: RecordStore): Promise<string | undefined> {
  const found = await records.list(systemRecords.data.below('peer/'));

  for (const report of found.ok ? found.value.values() : []) {
    if (report.kind !== 'peer') continue;

    const { peer, freeBytes } = report;
    const held = data.filter(({ primary, copies }) => primary === peer || copies.some((copy) => copy.peer === peer));
    const neededBytes = held.reduce((sum, { bytes }) => sum + bytes, spareBytesMin);
    if (held.length > 0 && freeBytes < neededBytes)
      return `a copy of the data needs ${size(neededBytes)} on the disk of ${peer}, which has ${size(freeBytes)} free`;
  }

  return undefined;
}

/** Rejects when a disk with data of an application runs short, or with the signal. */
export async function watchRoom(app: string, records: RecordStore, signal: AbortSignal): Promise<never> {
  for (;;) {
    await pause(roomPollMs, undefined, { signal, ref: false });

    const found = await records.list(systemRecords.data);
    const all = found.ok ? [...found.value.values()] : [];
    const holders = all.filter(isDataSet).flatMap((set) => (partsOfDataName(set.name).app === app ? set.copies : []));

    for (const report of all)
      if (report.kind === 'peer' && holders.includes(report.peer) && report.freeBytes < spareBytesMin)
        throw new Error(`the disk of ${report.peer} has only ${size(report.freeBytes)} left`);
  }
}
