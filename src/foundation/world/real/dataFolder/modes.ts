import { chmodSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { lockName } from './folderLock.ts';

/** Files and folders that only the user of the peer may read. */
export const privateFileMode = 0o600;
export const privateFolderMode = 0o700;
/** Folders on the way to releases: instances that run as other users pass through them, and cannot list them. */
export const passableFolderMode = 0o711;

/** The folders of the store inside a data folder. That of applications sets its own modes. */
const storeFolders = ['journal', 'state', lockName];
/** @internal The folder of the history of metrics. It is created with the first sample. */
export const historyFolderName = 'history';

/**
 * Closes a data folder to other users, also one that an older version has written. Failures are ignored: some file
 * systems have no modes, and the folder may be a mount point of another user.
 */
export function restrictModes(folder: string): void {
  restrict(folder, passableFolderMode);
  for (const name of storeFolders) restrict(join(folder, name), privateFolderMode);
  const history = join(folder, historyFolderName);
  if (existsSync(history)) restrict(history, privateFolderMode);
  setMode(join(folder, 'seats'), passableFolderMode);
}

function restrict(folder: string, mode: number): void {
  setMode(folder, mode);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isFile()) setMode(join(folder, entry.name), privateFileMode);
}

function setMode(path: string, mode: number): void {
  try {
    chmodSync(path, mode);
  } catch {
    // See `restrictModes`.
  }
}
