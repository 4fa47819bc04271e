import { closeSync, fsyncSync, openSync } from 'node:fs';
import { open } from 'node:fs/promises';

/** Syncs the content of a file, or the names in a folder. The sync of a new file does not cover its name. */
export async function syncPath(path: string): Promise<void> {
  const handle = await open(path);
  await handle.sync().finally(() => handle.close());
}

export function syncPathSync(path: string): void {
  const descriptor = openSync(path, 'r');

  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
