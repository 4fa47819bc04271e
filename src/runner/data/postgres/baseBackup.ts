import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { list } from 'tar';
import { baseBackupPollMs, lastSegmentMsMax } from '../../limits.ts';
import { renameDurably } from '../storeFolder.ts';
import { baseNameAt, firstSegmentName, segmentPattern, segmentsIn } from './backupChains.ts';
import { type BackupJob, runBackupProgram } from './backupProgram.ts';

const damagePattern = /checksum verification failed in file "(?:\.\/)?([\w/.]{1,100})"/;

/** Adds a base backup to the chain, and returns the time of its end. `firstSegment`: the chain's newest one. */
export function backUpPrimary(job: BackupJob, firstSegment: string): Promise<number> {
  return addBase(job, async (draft) => {
    let damagedFile: string | undefined;
    const onOutput = (text: string): void => {
      damagedFile ??= damagePattern.exec(text)?.[1];
    };

    await runBackupProgram(job, commandFor(draft), { onOutput }).catch((error: Error) => {
      if (damagedFile === undefined) throw error;
      throw new Error(`the primary on ${job.record.primary} has a damaged page in ${damagedFile}`);
    });
    return firstSegment;
  });
}

/** Like `backUpPrimary`. This backup ends within a segment, so a restore needs that whole segment from the chain. */
export function backUpStandby(job: BackupJob, standby: string): Promise<number> {
  return addBase(job, async (draft) => {
    await runBackupProgram(job, commandFor(draft), { standby });

    const segment = await lastSegmentIn(join(draft, 'pg_wal.tar'));
    await completeSegment(job, segment);
    return segment;
  });
}

function commandFor(draft: string): readonly string[] {
  return ['pg_basebackup', '-D', draft, '--format=tar', '--checkpoint=fast'];
}

/** `write` fills the folder, and returns the first segment that the backup needs from its chain. */
async function addBase({ chain }: BackupJob, write: (draft: string) => Promise<string>): Promise<number> {
  const draft = join(chain, 'draft');
  await rm(draft, { recursive: true, force: true });
  try {
    await writeFile(join(draft, firstSegmentName), await write(draft));

    const atMs = Date.now();
    await renameDurably(draft, join(chain, baseNameAt(atMs)));
    return atMs;
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

async function lastSegmentIn(file: string): Promise<string> {
  const names: string[] = [];
  await list({ file, onReadEntry: ({ path }) => names.push(path) });

  const last = names.sort().findLast((name) => segmentPattern.test(name));
  if (last === undefined) throw new Error('its backup has no log');
  return last;
}

/** Waits until the chain has the whole segment. */
async function completeSegment(job: BackupJob, segment: string): Promise<void> {
  const { chain, signal } = job;
  await switchSegment(job);

  const endMs = performance.now() + lastSegmentMsMax;
  while (!(await segmentsIn(chain)).includes(segment)) {
    if (performance.now() > endMs) throw new Error(`the backup folder lacks the segment ${segment} of the log`);
    await pause(baseBackupPollMs, undefined, { signal });
  }
}

/** Makes the primary end its current segment, unless that is empty. */
async function switchSegment({ parts }: BackupJob): Promise<void> {
  const { Client } = (await import('pg')).default;
  const { PGHOST, PGPORT, PGUSER, PGPASSWORD } = await parts.gate.adminLogin();
  const login = { host: PGHOST, port: Number(PGPORT), user: PGUSER, password: PGPASSWORD, database: 'postgres' };
  const limits = { connectionTimeoutMillis: lastSegmentMsMax, query_timeout: lastSegmentMsMax };
  const client = new Client({ ...login, ...limits, ssl: false });
  const close = (): void => void client.connection.stream.destroy();
  client.on('error', close);

  try {
    await client.connect();
    await client.query('select pg_switch_wal()');
  } finally {
    close();
  }
}
