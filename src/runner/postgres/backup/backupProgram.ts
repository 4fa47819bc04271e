import { join } from 'node:path';
import { shellWord } from '../../../base/index.ts';
import type { Database } from '../../../hosting/index.ts';
import { ErrorTail } from '../../machine/index.ts';
import type { BasePlace } from '../chains/backupChains.ts';
import type { ChainFiles } from '../chains/chainFiles.ts';
import { type DatabaseParts, outcomeOf } from '../postgresHome.ts';

/** The writing of one chain of backups. */
export interface BackupJob {
  readonly parts: DatabaseParts;
  readonly record: Database;
  readonly files: ChainFiles;
  readonly chain: string;
  readonly signal: AbortSignal;
  /** Returns the place of a base backup that ends now. Missing in a spool, whose snapshots have theirs. */
  readonly placeBase?: () => BasePlace;
}

interface ProgramOptions {
  /** Its `application_name`. */
  readonly name?: string;
  readonly onOutput?: (text: string) => void;
}

/** Throws if the program fails. It runs as the peer, which owns the backup folder, and unpacks nothing. */
export async function runBackupProgram(
  { parts, record, signal }: BackupJob,
  [program, ...words]: readonly string[],
  { name, onOutput }: ProgramOptions,
): Promise<void> {
  const { context, installations, gate } = parts;
  const path = join(await installations.folderOf(record.major), program!);
  const command = `exec ${[path, ...words, '--no-password'].map(shellWord).join(' ')}`;
  const env = { ...(await gate.adminLogin()), ...(name !== undefined && { PGAPPNAME: name }) };
  const request = { release: '/', home: '/', env, isForData: true };
  const tail = new ErrorTail();
  signal.throwIfAborted();

  const group = context.machine.start({ app: record.name, isolation: 'none', command }, request, (chunk) => {
    tail.append(chunk);
    onOutput?.(String(chunk));
  });

  await outcomeOf(group, tail, program!, signal);
}
