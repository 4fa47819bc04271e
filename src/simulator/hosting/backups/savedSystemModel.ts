/** Models the repository of a lost system that had keys, a policy and an application without a release. */
import { setTimeout as pause } from 'node:timers/promises';
import { newApp } from '../../../apps/hosting/index.ts';
import type { BackupPart } from '../../../management/backup/index.ts';
import { type Snapshot, type SystemRecord, storePart, systemPart } from '../../../management/backup/index.ts';
import type { Row } from '../../../management/backup/lines/index.ts';
import type { RecoverySource } from '../../../peer/process/recovery/index.ts';
import { nameOfRecord, type RecordRef, systemRecords } from '../../../store/records/index.ts';
import { stepMs } from '../limits.ts';

export const savedKeys: readonly string[] = ['saved:1', 'saved:2', 'saved:3'];
export const savedAppName = 'saved';
export const savedPolicyText = '# saved\n';

const records = [
  recordOf(systemRecords.apps.at(savedAppName), newApp(savedAppName)),
  recordOf(systemRecords.policy, { version: 1, text: savedPolicyText, values: {}, atMs: 0, by: 'a' }),
];

export const savedSystem: RecoverySource = {
  async plan(_, check) {
    const system = snapshotOf(systemPart);
    await check(system.id);
    await pause(stepMs);

    return { id: system.id, system, isLatest: true, verified: [snapshotOf(storePart)], missing: [], unused: [] };
  },

  async recordsOf() {
    const saved = { records: records.length, parts: [storePart], runningApps: [savedAppName], streams: [] };

    return { saved: { ...saved, authority: undefined }, records: () => slowly(records) };
  },

  keysOf: () => slowly(savedKeys.map(rowOf)),
  stillStored: async (snapshot) => snapshot,
};

async function* slowly<T>(items: readonly T[]): AsyncGenerator<T> {
  await pause(stepMs);
  yield* items;
}

function rowOf(key: string): Row {
  return { key: Buffer.from(key), value: Buffer.from(key), expiresAtMs: undefined };
}

function recordOf<T>({ key, codec }: RecordRef<T>, value: T): SystemRecord {
  return { name: nameOfRecord(key), value: codec.encode(value), expiresAtMs: undefined };
}

function snapshotOf(part: BackupPart): Snapshot {
  return { ...part, id: part.kind, system: 'lost', series: part.kind, fromMs: 0, toMs: 0, bytes: 1 };
}
