import { chmodSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Files and folders that only the user of the peer may read. */
export const privateFileMode = 0o600;
export const privateFolderMode = 0o700;
/** Folders on the way to releases: instances that run as other users pass through them, and cannot list them. */
export const passableFolderMode = 0o711;

/** Folders inside a data folder that hold releases, or the data folders of further peers. They set their own modes. */
const passable = new Set(['apps', 'seats']);

/**
 * Closes a data folder to other users, also one that an older version has written. Failures are ignored: some file
 * systems have no modes, and the folder may belong to a group's shared account.
 */
export function restrictModes(folder: string): void {
  setMode(folder, passableFolderMode);
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isFile()) setMode(path, privateFileMode);
    if (!entry.isDirectory() || entry.name === 'lost+found') continue;
    setMode(path, passable.has(entry.name) ? passableFolderMode : privateFolderMode);
    if (passable.has(entry.name)) continue;
    for (const inner of readdirSync(path, { withFileTypes: true }))
      if (inner.isFile()) setMode(join(path, inner.name), privateFileMode);
  }
}

function setMode(path: string, mode: number): void {
  try {
    chmodSync(path, mode);
  } catch {
    // See `restrictModes`.
  }
}
