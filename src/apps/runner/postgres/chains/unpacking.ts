import { constants, copyFile, mkdir, open, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { extract, type ReadEntry } from 'tar';
import { privateDirectoryMode, spaceOf } from '../../machine/index.ts';
import { scratchReserveBytes } from '../limits.ts';
import {
  finalNameOf,
  fromImageName,
  historyPattern,
  logFolderName,
  namesIn,
  readNote,
  segmentBytes,
  segmentPattern,
} from './backupChains.ts';

export const manifestName = 'backup_manifest';

/** A data directory that is ready for recovery. */
export interface Unpacked {
  readonly major: number;
  readonly hasImage: boolean;
  /** The last timeline of its log. A recovery that names it fails if the history of that timeline is missing. */
  readonly timeline: number;
}

/** Makes a data directory of a base backup and the log of its chain. Nothing is verified yet. */
export async function unpackBackup(base: string, chain: string, directory: string): Promise<Unpacked> {
  const names = await namesIn(base);
  const missing = ['base.tar', 'pg_wal.tar', manifestName].find((name) => !names.includes(name));
  if (missing !== undefined) throw new Error(`its base backup is damaged: ${join(base, missing)} is missing`);

  const log = join(directory, 'pg_wal');
  await mkdir(log, { recursive: true, mode: privateDirectoryMode });

  await extractFiles(join(base, 'base.tar'), directory);
  await extractFiles(join(base, 'pg_wal.tar'), log);
  await withPlainFile(join(base, manifestName), (file) => copyFile(file, join(directory, manifestName)));

  const major = Number(await readNote(join(directory, 'PG_VERSION')));
  const first = /\(file ([0-9A-F]{24})\)/.exec((await readNote(join(directory, 'backup_label'))) ?? '')?.[1];
  if (!(major > 0) || first === undefined) throw new Error(`${join(base, 'base.tar')} is damaged`);

  await copyLog(join(chain, logFolderName), log, first);

  // A backup from a standby has this file, with which the server would wait for more log forever.
  await rm(join(directory, 'standby.signal'), { force: true });
  await writeFile(join(directory, 'recovery.signal'), '');

  // The manifest does not protect these settings, and a database that has any keeps them in a table too.
  await writeFile(join(directory, 'postgresql.auto.conf'), '');

  const last = (await namesIn(log)).toSorted().findLast((name) => segmentPattern.test(name)) ?? first;
  return { major, hasImage: names.includes(fromImageName), timeline: Number.parseInt(last.slice(0, 8), 16) };
}

/** Throws unless `bytes` fit into a folder without putting the databases on its disk at risk. */
export function checkRoom(folder: string, bytes: number): void {
  const missing = bytes + scratchReserveBytes - spaceOf(folder).free;
  if (missing > 0)
    throw new Error(`the disk has no room for a second copy: at least ${Math.ceil(missing / 2 ** 20)} MB are missing`);
}

/** A database has no links or devices, so none are created. */
async function extractFiles(file: string, cwd: string): Promise<void> {
  checkRoom(cwd, (await stat(file)).size);

  const filter = (_path: string, { type }: ReadEntry): boolean => type === 'File' || type === 'Directory';
  const options = { cwd, filter, strict: true, preserveOwner: false, maxReadSize: 2 ** 20 };

  await withPlainFile(file, (opened) => extract({ ...options, file: opened })).catch((error: Error) => {
    throw new Error(`${file} cannot be unpacked: ${error.message}`);
  });
}

/** PG-13: a program of an image has written the file, and may have left a link to any file of the machine. */
async function withPlainFile<T>(path: string, use: (opened: string) => Promise<T>): Promise<T> {
  await using file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  if (!(await file.stat()).isFile()) throw new Error(`${path} is no file`);

  return await use(`/dev/fd/${file.fd}`);
}

async function copyLog(from: string, to: string, first: string): Promise<void> {
  const own = await namesIn(to);
  for (const name of await namesIn(from)) {
    const finalName = finalNameOf(name);
    const isNeeded = historyPattern.test(name) || (segmentPattern.test(name) && finalName >= first);

    if (!isNeeded) continue;

    const target = join(to, finalName);
    const copy = async (file: string): Promise<void> => {
      // A base backup may have more of a segment than the chain, or only its beginning.
      const isRival = name !== finalName && own.includes(finalName);
      if (!isRival || (await writtenBytesOf(file)) > (await writtenBytesOf(target))) await copyFile(file, target);
    };
    checkRoom(to, segmentBytes);

    // The archiver may have completed the segment meanwhile.
    await withPlainFile(join(from, name), copy).catch(() => withPlainFile(join(from, finalName), copy));
  }
}

/** A segment is filled with zeros until it is written. */
async function writtenBytesOf(segment: string): Promise<number> {
  return (await readFile(segment)).findLastIndex((byte) => byte !== 0) + 1;
}
