import { lstat, opendir } from 'node:fs/promises';
import { join } from 'node:path';
import { engineSearchDepth, engineSearchEntriesMax, engineSearchFoldersMax } from '../limits.ts';

/** Databases whose files do not survive being copied one after another, and the names by which each is known. */
const marks = {
  'MariaDB or MySQL': ['ibdata1'],
  PostgreSQL: ['PG_VERSION', 'global'],
  MongoDB: ['WiredTiger'],
  ClickHouse: ['metadata', 'store', 'uuid'],
  'Elasticsearch or OpenSearch': ['node.lock', '_state'],
  'SQL Server': ['master.mdf'],
  Cassandra: ['commitlog', 'saved_caches'],
  Neo4j: ['neostore'],
  RocksDB: ['CURRENT', 'IDENTITY'],
} as const;

export interface EngineFolder {
  readonly engine: keyof typeof marks;
  /** Relative to the kept folder. */
  readonly path: string;
}

/** Searches the top levels of a kept folder. It reads only names. */
export async function findEngines(files: string): Promise<readonly EngineFolder[]> {
  const found: EngineFolder[] = [];
  const folders = ['.'];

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
  for (const [engine, names] of Object.entries(marks))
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
