import { chmodSync, lchownSync, lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { chmod, lchown, lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';
import { remove } from '../removal.ts';
import { isContainerId, isImageUser } from './containerUsers.ts';

/** Modes of the peer's private files, and of the parent directories of application files. */
export const privateFileMode = 0o600;
export const privateDirectoryMode = 0o700;
const passageMode = 0o711;

/** The folder for databases and kept folders, in that of the peer. */
export const storesName = 'stores';

/** The folder for images, in the one for applications. */
export const imagesName = 'images';

const ownUid = process.getuid?.() ?? 0;
const ownGid = process.getgid?.() ?? 0;

/** Creates a directory that others can traverse but not list. */
export function makePassage(path: string): void {
  mkdirSync(path, { recursive: true, mode: passageMode });
  claim(path, passageMode);
}

/** Creates a directory of the peer. Only the application with `uid`, if given, can traverse it. */
export function makePrivate(path: string, uid?: number): void {
  mkdirSync(path, { recursive: true, mode: privateDirectoryMode });
  claim(path, uid === undefined ? privateDirectoryMode : 0o710, uid);
}

function claim(path: string, mode: number, gid = ownGid): void {
  if (ownUid === 0) lchownSync(path, ownUid, gid);
  chmodSync(path, mode);
}

/** Creates the directories for applications, and restricts those that an earlier version left open to other users. */
export function restrictAppsFolder(folder: string): void {
  const releases = join(folder, 'releases');
  const run = join(folder, 'run');
  for (const path of [folder, releases, run]) makePassage(path);
  makePrivate(join(folder, 'npm'));
  for (const path of pathsIn(releases)) closeToOthers(path);

  for (const path of pathsIn(run)) {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    // Earlier versions let programs write here, so they may have left links.
    if (!stats?.isDirectory() || stats.uid !== ownUid) void remove(path);
    else for (const one of [path, ...pathsIn(path)]) closeToOthers(one);
  }
}

/** Empty if the folder was removed meanwhile. */
function pathsIn(folder: string): readonly string[] {
  return attempt(() => readdirSync(folder).map((name) => join(folder, name))) ?? [];
}

/** Removes all permissions of other users. */
export function closeToOthers(path: string): void {
  try {
    const stats = lstatSync(path);
    if (!stats.isSymbolicLink() && (stats.mode & 0o007) !== 0) claim(path, stats.mode & privateDirectoryMode);
  } catch {
    // It was removed meanwhile.
  }
}

/** Makes the user of an application the owner of a tree. No other user may have write access to it yet. */
export async function handOver(path: string | Buffer, uid: number): Promise<void> {
  const stats = await lstat(path);
  // Volumes keep their owners.
  if (isContainerId(stats.uid) && !isImageUser(uid)) return;

  if (stats.isDirectory()) await forEntries(path, (inner) => handOver(inner, uid));
  await lchown(path, uid, uid);
}

/**
 * Takes a tree back from a program that could write to it, and strips special mode bits. The application with `uid` can
 * still read it. Each directory is restricted before its entries are read, so none can be replaced by a link meanwhile.
 */
export async function takeBack(path: string | Buffer, uid: number | undefined): Promise<void> {
  const stats = await lstat(path);
  // A hard link may lead to the file of another user.
  if (stats.uid !== (uid ?? ownUid)) return;

  if (uid !== undefined) await lchown(path, ownUid, uid);
  if (stats.isSymbolicLink()) return;

  const mode = stats.isDirectory() || (stats.mode & 0o111) !== 0 ? 0o750 : 0o640;
  await chmod(path, uid === undefined ? mode & privateDirectoryMode : mode);
  if (stats.isDirectory()) await forEntries(path, (inner) => takeBack(inner, uid));
}

/** One directory at a time, so that static files do not wait behind a whole tree. */
async function forEntries(folder: string | Buffer, act: (path: Buffer) => Promise<void>): Promise<void> {
  // Names need not be UTF-8.
  const entries = await readdir(folder, { withFileTypes: true, encoding: 'latin1' });
  const pathOf = (name: string): Buffer => Buffer.concat([Buffer.from(folder), Buffer.from(`/${name}`, 'latin1')]);

  await Promise.all(entries.filter((entry) => !entry.isDirectory()).map(({ name }) => act(pathOf(name))));
  for (const entry of entries) if (entry.isDirectory()) await act(pathOf(entry.name));
}
