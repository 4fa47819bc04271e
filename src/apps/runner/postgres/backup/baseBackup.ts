import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { baseDelayMsOf } from '../../../hosting/index.ts';
import { type BaseBackup, baseNameAt, firstSegmentName, fromImageName, placeName } from '../chains/backupChains.ts';
import { baseBackupPollMs, lastSegmentMsMax } from '../limits.ts';
import { backupNameOf } from '../settings.ts';
import { type BackupJob, runBackupProgram } from './backupProgram.ts';
import { withPrimarySession } from './primarySession.ts';

const command = ['pg_basebackup', '--format=tar', '--checkpoint=fast'];
const damagePattern = /checksum verification failed in file "(?:\.\/)?([\w/.]{1,100})"/;
const timeQuery = 'select ceil(extract(epoch from now()) * 1000)::float8 as "atMs"';

/** Adds a base backup to the chain. `firstSegment`: the chain's newest one. */
export function backUpPrimary(job: BackupJob, firstSegment: string): Promise<BaseBackup> {
  return addBase(job, async (draft) => {
    let damagedFile: string | undefined;
    const onOutput = (text: string): void => {
      damagedFile ??= damagePattern.exec(text)?.[1];
    };

    await runBackupProgram(job, command, { folder: draft, onOutput }).catch((error: Error) => {
      if (damagedFile === undefined) throw error;
      throw new Error(`the primary on ${job.record.primary} has a damaged page in ${damagedFile}`);
    });
    return firstSegment;
  });
}

/** Like `backUpPrimary`. This backup ends within a segment, so a restore needs that whole segment from the chain. */
export function backUpStandby(job: BackupJob, standby: string): Promise<BaseBackup> {
  return addBase(job, async (draft) => {
    await runBackupProgram(job, command, { folder: draft, name: backupNameOf(standby) });

    const segment = await job.files.lastSegmentOf(draft);
    await completeSegment(job, segment);
    return segment;
  });
}

/** `write` fills the folder, and returns the first segment that the backup needs from its chain. */
async function addBase(job: BackupJob, write: (draft: string) => Promise<string>): Promise<BaseBackup> {
  const { files, chain } = job;
  const draft = join(chain, 'draft');
  await files.rm(draft, { recursive: true, force: true });
  try {
    await files.writeNote(join(draft, firstSegmentName), await write(draft));
    if (job.record.hasImage) await files.writeNote(join(draft, fromImageName), '');

    const atMs = await dateOfBase(job);
    const place = job.placeBase?.();
    if (place !== undefined) await files.writeNote(join(draft, placeName), `${place.sequence} ${place.runMs}`);

    const path = join(chain, baseNameAt(atMs));
    await files.publish(draft, path);
    return { chain, path, atMs, ...place };
  } finally {
    await files.rm(draft, { recursive: true, force: true });
  }
}

/** The times of commits are on the clock of the primary too. */
async function dateOfBase(job: BackupJob): Promise<number> {
  for (;;) {
    const [{ atMs }] = (await withPrimarySession(job, (client) => client.query(timeQuery))).rows;
    const delayMs = baseDelayMsOf(job.record, atMs);
    if (delayMs === 0) return atMs;

    await pause(delayMs, undefined, { signal: job.signal });
  }
}

/** Waits until the chain has the whole segment. */
async function completeSegment(job: BackupJob, segment: string): Promise<void> {
  const { files, chain, signal } = job;
  await withPrimarySession(job, (client) => client.query('select pg_switch_wal()'));

  const endMs = performance.now() + lastSegmentMsMax;
  while (!(await files.segmentsIn(chain)).includes(segment)) {
    if (performance.now() > endMs) throw new Error(`the backup lacks the segment ${segment} of the log`);
    await pause(baseBackupPollMs, undefined, { signal });
  }
}
