import { hash, randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { DataSet } from '../../../hosting/index.ts';
import { type AttachOrder, blocksName } from '../../blocks/index.ts';
import { StoreFolder } from '../../data/index.ts';
import { type Machine, makePassage, makePrivate, privateDirectoryMode, privateFileMode } from '../../machine/index.ts';
import { unmountFunction } from './mountScript.ts';
import { runScript } from './shell.ts';

const root = '/run/selfman-volumes';

const cleanUpScript = `${unmountFunction}
cd "$folder"
for point in *.* snapshots/*; do unmount "$folder/$point"; done
rm -f devices/*`;

/** The mount points of one peer. They lie outside its folder, so that nothing walks into a volume from there. */
export class MountPlaces {
  readonly folder: string;
  readonly #stores: string;

  constructor(stores: string) {
    this.#stores = stores;
    this.folder = join(root, hash('sha256', resolve(stores)).slice(0, 12));
  }

  /** Creates the folders, and removes the mounts that are left if all processes of the peer were killed. */
  async prepare(machine: Machine): Promise<void> {
    for (const path of [this.#stores, root, this.folder]) makePassage(path);
    for (const name of ['snapshots', 'devices']) makePrivate(join(this.folder, name));

    await runScript(machine, cleanUpScript, { folder: this.folder });
  }

  /** It never changes, because restic skips unchanged files by their paths. */
  mountOf(record: DataSet, source: AttachOrder['source']): StoreFolder {
    return new StoreFolder(source === 'live' ? this.folder : join(this.folder, 'snapshots'), record);
  }

  /** Returns a folder whose lock makes a mount wait until the one before has cleaned up. */
  lockOf(record: DataSet, source: AttachOrder['source']): string {
    const { base } = new StoreFolder(this.#stores, record);

    // If the folder was deleted, flock would create a file in its place.
    mkdirSync(join(base, blocksName), { recursive: true, mode: privateDirectoryMode });

    return source === 'snapshot' ? join(base, blocksName) : base;
  }

  newDeviceFile(): string {
    const path = join(this.folder, 'devices', randomUUID());
    writeFileSync(path, '', { mode: privateFileMode });

    return path;
  }
}
