import { randomBytes } from 'node:crypto';
import { remove, removedName } from '../../instance/removal.ts';
import type { DataContext } from '../dataContext.ts';
import { StoreFolder } from '../storeFolder.ts';

/** Runs `use` with an empty folder beside the copies. By its name, the next runner removes it after a crash. */
export async function withScratchFolder<T>(
  { machine, stores }: DataContext,
  use: (folder: StoreFolder) => Promise<T>,
): Promise<T> {
  await machine.isAlone;

  const folder = new StoreFolder(stores, { name: `${removedName}scratch`, id: randomBytes(4).toString('hex') });
  try {
    await folder.prepare(undefined);
    return await use(folder);
  } finally {
    await remove(folder.base);
  }
}
