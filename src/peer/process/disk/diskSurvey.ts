import { statfs } from 'node:fs/promises';
import { measureBytes } from '../../../apps/runner/index.ts';
import { usableSpaceIn } from '../../../foundation/base/index.ts';
import type { DiskReport, StoredKind } from '../../../management/httpApi/index.ts';
import { type Owners, storedPathsIn } from './storedPaths.ts';

/** Measures what the folder of a peer holds. */
export class DiskSurvey {
  readonly #peer: string;
  readonly #folder: string;
  readonly #owners: () => Promise<Owners>;
  #running: Promise<DiskReport> | undefined;

  constructor(peer: string, folder: string, owners: () => Promise<Owners>) {
    this.#peer = peer;
    this.#folder = folder;
    this.#owners = owners;
  }

  /** It reads every folder, so concurrent calls share one result. */
  report(): Promise<DiskReport> {
    this.#running ??= this.#measure().finally(() => {
      this.#running = undefined;
    });

    return this.#running;
  }

  async #measure(): Promise<DiskReport> {
    const owners = await this.#owners();
    const paths = storedPathsIn(this.#folder, owners);
    const sizes = await measureBytes(paths.map(({ path }) => path));
    if (sizes === undefined) throw new Error('the folder has too many files to be measured in time');
    if (sizes.size === 0) throw new Error('the program du has given no result');

    const uses = new Map<string, DiskReport['uses'][number]>();
    const add = (kind: StoredKind, app: string | undefined, more: number): void => {
      const bytes = (uses.get(`${kind} ${app}`)?.bytes ?? 0) + more;
      uses.set(`${kind} ${app}`, { kind, ...(app !== undefined && { app }), bytes });
    };

    for (const { path, kind, app, pointBytes = 0 } of paths) {
      const bytes = sizes.get(path) ?? 0;
      const ofPoints = Math.min(bytes, pointBytes);

      add(kind, app, bytes - ofPoints);
      if (ofPoints > 0) add('points', app, ofPoints);
    }

    const volumes = owners.data.flatMap(({ app, service, primary, usage }) =>
      primary === this.#peer && usage !== undefined ? { app, service, ...usage } : [],
    );

    const counts = await statfs(this.#folder);
    const space = { totalBytes: usableSpaceIn(counts).totalBytes, freeBytes: counts.bavail * counts.bsize };
    return {
      peer: this.#peer,
      ...space,
      inodes: counts.files,
      freeInodes: counts.ffree,
      uses: [...uses.values()],
      volumes,
    };
  }
}
