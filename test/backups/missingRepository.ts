import { renameSync, symlinkSync, unlinkSync } from 'node:fs';

/**
 * Makes a folder vanish, and returns the function that brings it back. A dangling link takes its place, because a restic
 * that is writing would create the missing folders again.
 */
export function hideRepository(folder: string): () => void {
  const hidden = `${folder}.away`;
  renameSync(folder, hidden);
  symlinkSync(`${folder}.missing`, folder);

  return () => {
    unlinkSync(folder);
    renameSync(hidden, folder);
  };
}
