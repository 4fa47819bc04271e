import { renameSync, writeFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncPath, syncPathSync } from './syncing.ts';
import { syncTree } from './treeSync.ts';

/** Returns the name under which a file is written before it replaces the old one. */
export function draftOf(name: string): string {
  return `${name}.new`;
}

/**
 * Gives a finished file or tree its final name. Also after a power loss, the target is either as before or complete.
 * A rename alone can reach the disk before the content, which leaves empty files. Rejects if the disk fails.
 */
export async function publish(draft: string, target: string): Promise<void> {
  await syncTree(draft);
  await rename(draft, target);
  await syncPath(dirname(target));
}

/** The same where the caller cannot wait. The content of a folder must be synced already. */
export function publishSync(draft: string, target: string): void {
  syncPathSync(draft);
  renameSync(draft, target);
  syncPathSync(dirname(target));
}

/** Writes a draft beside a file, and publishes it. Only one writer may do so at a time. */
export async function publishFile(path: string, content: string | Uint8Array, mode: number): Promise<void> {
  await writeFile(draftOf(path), content, { mode });
  await publish(draftOf(path), path);
}

export function publishFileSync(path: string, content: string | Uint8Array, mode: number): void {
  writeFileSync(draftOf(path), content, { mode });
  publishSync(draftOf(path), path);
}
