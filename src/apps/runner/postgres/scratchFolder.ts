import { randomBytes } from 'node:crypto';
import { type DataContext, StoreFolder } from '../data/index.ts';
import { remove, removedName } from '../machine/index.ts';

/**
 * Runs `use` with an empty folder beside the copies. By its name, the next runner removes it after a crash. `database`:
 * the folder is in use for long, so `selfman disk` counts it for that database.
 */
export async function withScratchFolder<T>(
  { machine, stores }: Pick<DataContext, 'machine' | 'stores'>,
  use: (folder: StoreFolder) => Promise<T>,
  database?: string,
): Promise<T> {
  await machine.isAlone;

  const name = database === undefined ? `${removedName}scratch` : `${removedName}scratch-of-${database}`;
  const folder = new StoreFolder(stores, { name, id: randomBytes(4).toString('hex') });
  try {
    await folder.prepare(undefined);
    return await use(folder);
  } finally {
    await remove(folder.base);
  }
}
