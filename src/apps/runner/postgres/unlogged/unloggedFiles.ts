/**
 * PG-23: the files of unlogged tables, with their indexes, TOAST tables and sequences. Only programs in the isolation of
 * the database open or move them (PG-13). The runner reads just their names and sizes, and follows no link for that.
 */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerRun } from '../copyPhase.ts';
import type { ProgramOptions } from '../postgresHome.ts';

export type DataDirectory = Pick<ServerRun, 'home' | 'lineage'>;

export interface RelationFile {
  /** Such as `base/5/16384_fsm`. */
  readonly path: string;
  readonly bytes: number;
}

/** A folder in the data directory of a standby, with `received/base` and `hidden/base`. */
export const workName = 'selfman_unlogged';

const initSuffix = '_init';
const forkPattern = /^(\d+)(_fsm|_vm)?(\.\d+)?$/;

/** Returns the files of the relations that have an init fork, without that fork. No server may run in `directory`. */
export function unloggedFilesIn(directory: string): readonly RelationFile[] {
  return filesIn(directory, (relation, names) => names.has(relation + initSuffix));
}

/** Returns the files that a standby has received. */
export function receivedFilesIn(directory: string): readonly RelationFile[] {
  const received = join(directory, workName, 'received');

  return isFolder(join(directory, workName)) && isFolder(received) ? filesIn(received, () => true) : [];
}

export function bytesOf(files: readonly RelationFile[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

export function hasTablespaces(directory: string): boolean {
  return namesIn(join(directory, 'pg_tblspc')).length > 0;
}

/** Runs a shell script in a data directory. Throws if it fails. */
export function runScript(
  { home, lineage }: DataDirectory,
  script: string,
  streams: Pick<ProgramOptions, 'input' | 'output'>,
  signal: AbortSignal,
): Promise<void> {
  const directory = home.pathOf(lineage);
  const words = ['/bin/sh', '-ec', `cd "$1"\n${script}`, 'sh', home.shownPathOf(directory)];

  return home.run(words, { directory, ...streams }, signal);
}

function filesIn(root: string, isWanted: (relation: string, names: ReadonlySet<string>) => boolean): RelationFile[] {
  const files: RelationFile[] = [];

  for (const database of namesIn(join(root, 'base')).filter((name) => /^\d+$/.test(name))) {
    const names = new Set(namesIn(join(root, 'base', database)));

    for (const name of names) {
      const relation = forkPattern.exec(name)?.[1];
      const path = `base/${database}/${name}`;

      if (relation !== undefined && isWanted(relation, names))
        files.push({ path, bytes: lstatSync(join(root, path)).size });
    }
  }

  return files;
}

function namesIn(folder: string): readonly string[] {
  return isFolder(folder) ? readdirSync(folder) : [];
}

function isFolder(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}
