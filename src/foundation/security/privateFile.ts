import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { publishFileSync } from '../disk/index.ts';

/** Creates a folder whose files only their owner lists. Processes of other users may pass through it. */
export function makePassableFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o711 });
}

/** Replaces a file atomically and durably. Only the user of the peer may read it. Throws if the disk fails. */
export function writePrivateFile(file: string, text: string): void {
  makePassableFolder(dirname(file));
  publishFileSync(file, text, 0o600);
}
