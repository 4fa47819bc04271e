import { closeSync, fsyncSync, openSync } from 'node:fs';
import { open } from 'node:fs/promises';

/** Syncs the content of a file, or the names in a folder. The sync of a new file does not cover its name. */
export async function syncPath(path: string): Promise<void> {
  const handle = await open(path);

  try {
    await handle.sync();
  } catch (error) {
    // Network file systems refuse to sync a folder, and do that themselves.
    if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
  } finally {
    await handle.close();
  }
}

export function syncPathSync(path: string): void {
  const descriptor = openSync(path, 'r');

  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
