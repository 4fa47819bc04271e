import { join } from 'node:path';
import { shellWord } from '../../../../foundation/base/index.ts';
import type { Database } from '../../../hosting/index.ts';
import { ErrorTail, type Print, type ProcessGroup, privateDirectoryMode } from '../../machine/index.ts';
import type { BasePlace } from '../chains/backupChains.ts';
import type { ChainFiles } from '../chains/chainFiles.ts';
import { gateAddress, shownBackupFolder, socketOf } from '../image/containerPaths.ts';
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

interface Start {
  readonly words: readonly string[];
  readonly folder: string;
  readonly env: Record<string, string>;
  readonly print: Print;
}

interface ProgramOptions {
  readonly folder: string;
  /** Its `application_name`. */
  readonly name?: string;
  readonly onOutput?: (text: string) => void;
}

/** Runs a program that writes to `folder`, and unpacks nothing. Throws if it fails. */
export async function runBackupProgram(
  job: BackupJob,
  words: readonly string[],
  { folder, name, onOutput }: ProgramOptions,
): Promise<void> {
  const env = { ...(await job.parts.gate.adminLogin()), ...(name !== undefined && { PGAPPNAME: name }) };
  const tail = new ErrorTail();
  const print = (chunk: Buffer): void => {
    tail.append(chunk);
    onOutput?.(String(chunk));
  };

  const start = job.record.hasImage ? startInImage : startOnHost;
  const group = await start(job, { words: [...words, '--no-password'], folder, env, print });
  await outcomeOf(group, tail, words[0]!, job.signal);
}

/** It runs as the peer, which owns the backup folder. */
async function startOnHost(
  { parts, record, signal }: BackupJob,
  { words, folder, env, print }: Start,
): Promise<ProcessGroup> {
  const path = join(await parts.installations.folderOf(record.major), words[0]!);
  const command = `exec ${[path, ...words.slice(1), '-D', folder].map(shellWord).join(' ')}`;
  signal.throwIfAborted();

  const request = { release: '/', home: '/', env, isForData: true };
  return parts.context.machine.start({ app: record.name, isolation: 'none', command }, request, print);
}

/** PG-13: it reaches only this folder and its gate. */
async function startInImage(
  { parts, record, files, signal }: BackupJob,
  { words, folder, env, print }: Start,
): Promise<ProcessGroup> {
  const image = await parts.images.open(record, signal);
  await files.mkdir(folder, { recursive: true, mode: privateDirectoryMode });
  await files.handOver(folder, image.uid);
  signal.throwIfAborted();

  const access = { folders: [{ source: folder, target: shownBackupFolder }], socket: socketOf(parts.gate) };
  return image.start(
    { kind: 'backup', words: [...words, '-D', shownBackupFolder], env: { ...env, ...gateAddress }, ...access },
    print,
  );
}
