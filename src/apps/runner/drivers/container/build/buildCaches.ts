import { execFile } from 'node:child_process';
import { existsSync, lchownSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { attempt } from '../../../../../foundation/base/index.ts';
import { syncPath, syncTree } from '../../../../../foundation/disk/index.ts';
import { containerRoot, makePrivate, remove, removedName, spaceOf } from '../../../machine/index.ts';
import { reserveBytes, unclaimedMs } from '../images/limits.ts';
import { cacheBytesMax, cacheIdleMsMax } from './limits.ts';

export interface BuildCache {
  /** The folder that the build can write. */
  readonly storage: string;
  /** For the base images. The build cannot reach it. */
  readonly bases: string;
}

/** This file is missing while a build runs. After a crash, layers may be incomplete. */
const intactName = 'intact';
const run = promisify(execFile);

/** The layers, base images and cache mounts of earlier builds. A build can change its cache, so applications share none. */
export class BuildCaches {
  readonly #folder: string;
  /** The end of the last build that waits or runs, by application. */
  readonly #queues = new Map<string, Promise<unknown>>();
  #apps: readonly string[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The builds of an application run one after another. */
  async use<T>(app: string, build: (cache: BuildCache) => Promise<T>): Promise<T> {
    const result = Promise.allSettled([this.#queues.get(app)]).then(() => lend(join(this.#folder, app), build));
    this.#queues.set(app, result);

    try {
      return await result;
    } finally {
      if (this.#queues.get(app) === result) this.#queues.delete(app);
    }
  }

  /** `apps`: those with images. The cache of a first build waits for its release, or for the next attempt. */
  retain(apps: readonly string[]): void {
    for (const name of attempt(() => readdirSync(this.#folder)) ?? []) {
      const folder = join(this.#folder, name);
      const idleMs = Math.abs(Date.now() - (statSync(folder, { throwIfNoEntry: false })?.ctimeMs ?? 0));
      const isUnused = apps.includes(name)
        ? idleMs > cacheIdleMsMax
        : this.#apps.includes(name) || idleMs > unclaimedMs;

      // After a crash it may hold the secrets of a step.
      const isBroken = !name.startsWith(removedName) && !existsSync(join(folder, intactName));

      if ((isUnused || isBroken) && !this.#queues.has(name)) void remove(folder);
    }

    this.#apps = apps;
  }

  /** Removes the caches that no build is using. */
  clear(): void {
    for (const name of attempt(() => readdirSync(this.#folder)) ?? [])
      if (!this.#queues.has(name) && !name.startsWith(removedName)) void remove(join(this.#folder, name));
  }
}

async function lend<T>(folder: string, build: (cache: BuildCache) => Promise<T>): Promise<T> {
  if (existsSync(join(folder, intactName))) rmSync(join(folder, intactName));
  else await remove(folder);

  const storage = join(folder, 'storage');
  makePrivate(folder);
  mkdirSync(storage, { recursive: true });
  lchownSync(storage, containerRoot, containerRoot);
  await syncPath(folder);

  try {
    return await build({ storage, bases: folder });
  } finally {
    // A cache that cannot be measured has no bound.
    await seal(folder).catch(() => remove(folder));
  }
}

async function seal(folder: string): Promise<void> {
  const bytes = 1024 * Number.parseInt((await run('du', ['-sk', folder])).stdout, 10);
  if (bytes > Math.min(cacheBytesMax, spaceOf(folder).free - reserveBytes)) return remove(folder);

  await syncTree(folder);
  writeFileSync(join(folder, intactName), '');
}
