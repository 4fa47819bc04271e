import { lstat, opendir } from 'node:fs/promises';
import { join } from 'node:path';
import { engineMarks } from '../../copier/index.ts';
import { engineSearchDepth, engineSearchEntriesMax, engineSearchFoldersMax } from '../limits.ts';

export interface EngineFolder {
  readonly engine: keyof typeof engineMarks;
  /** Relative to the kept folder. */
  readonly path: string;
}

/**
 * Searches the top levels of a kept folder, and reads only names. Each volume has its own share of the work, and `known`
 * places are checked again, so that other folders cannot hide a database.
 */
export async function findEngines(
  files: string,
  hasVolumes: boolean,
  known: readonly EngineFolder[],
): Promise<readonly EngineFolder[]> {
  const tops = hasVolumes ? (await list(files)).subfolders : ['.'];
  const found = new Map<string, EngineFolder>();

  for (const top of [...known.map(({ path }) => path), ...tops])
    for (const folder of await findBelow(files, top)) found.set(folder.path, folder);

  return [...found.values()];
}

async function findBelow(files: string, top: string): Promise<readonly EngineFolder[]> {
  const found: EngineFolder[] = [];
  const folders = [top];

  for (const path of folders) {
    const { names, subfolders, isPartial } = await list(join(files, path));
    const has = async (name: string): Promise<boolean> =>
      names.has(name) || (isPartial && (await lstat(join(files, path, name)).then(Boolean, () => false)));

    const engine = await engineWith(has);
    if (engine !== undefined) found.push({ engine, path });
    else if (path.split('/').length < engineSearchDepth)
      folders.push(...subfolders.slice(0, engineSearchFoldersMax - folders.length).map((name) => join(path, name)));
  }

  return found;
}

async function engineWith(has: (name: string) => Promise<boolean>): Promise<EngineFolder['engine'] | undefined> {
  for (const [engine, names] of Object.entries(engineMarks))
    if ((await Promise.all(names.map(has))).every(Boolean)) return engine as EngineFolder['engine'];

  return undefined;
}

async function list(folder: string) {
  const names = new Set<string>();
  const subfolders: string[] = [];

  try {
    for await (const entry of await opendir(folder)) {
      names.add(entry.name);
      if (entry.isDirectory()) subfolders.push(entry.name);
      if (names.size === engineSearchEntriesMax) break;
    }
  } catch {
    // The application has removed or closed the folder.
  }

  return { names, subfolders, isPartial: names.size === engineSearchEntriesMax };
}
