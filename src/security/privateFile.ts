import { closeSync, fsyncSync, mkdirSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Returns the name under which a file is written before it replaces the old one. */
export function draftOf(name: string): string {
  return `${name}.new`;
}

/** Creates a folder whose files only their owner lists. Processes of other users may pass through it. */
export function makePassableFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o711 });
}

/** Replaces a file atomically and durably. Only the user of the peer may read it. Throws if the disk fails. */
export function writePrivateFile(file: string, text: string): void {
  makePassableFolder(dirname(file));
  writeFileSync(draftOf(file), text, { mode: 0o600, flush: true });

  renameSync(draftOf(file), file);
  syncNames(dirname(file));
}

/** Makes the names in a folder survive a power loss: syncing a new file or folder alone does not. */
export function syncNames(folder: string): void {
  const names = openSync(folder, 'r');
  try {
    fsyncSync(names);
  } finally {
    closeSync(names);
  }
}
