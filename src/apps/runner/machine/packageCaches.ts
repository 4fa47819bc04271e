import { lchownSync, mkdirSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { measureBytes } from './diskUsage.ts';
import { privateDirectoryMode } from './isolation/permissions.ts';
import { packageCacheBytesMax, packageCacheIdleMsMax } from './limits.ts';
import { remove } from './removal.ts';

const packageCachePattern = /^npm(-\d+)?$/;

/** The downloads of npm, pnpm and Yarn. None of them removes old ones, so a cache is emptied as a whole. */
export class PackageCaches {
  readonly #apps: string;
  readonly #bytesMax: number;
  /** The number of running builds, by cache. */
  readonly #builds = new Map<string, number>();
  /** The caches that no build has used since they were measured. */
  readonly #measured = new Set<string>();

  /** `apps`: the peer's folder for applications. */
  constructor(apps: string, bytesMax = packageCacheBytesMax) {
    this.#apps = apps;
    this.#bytesMax = bytesMax;
  }

  /** Returns the cache of a user; undefined: that of the peer. Users cannot share one. */
  folderOf(uid: number | undefined): string {
    const cache = join(this.#apps, uid === undefined ? 'npm' : `npm-${uid}`);
    mkdirSync(cache, { recursive: true, mode: privateDirectoryMode });
    if (uid !== undefined) lchownSync(cache, uid, uid);

    utimesSync(cache, new Date(), new Date());
    return cache;
  }

  /** Keeps a cache until a build has ended. */
  async keepUntil(cache: string, end: Promise<unknown>): Promise<void> {
    this.#builds.set(cache, (this.#builds.get(cache) ?? 0) + 1);
    await end;

    const others = this.#builds.get(cache)! - 1;
    if (others === 0) this.#builds.delete(cache);
    else this.#builds.set(cache, others);
    this.#measured.delete(cache);
  }

  /** Removes the caches that are too large or idle, or all of them if the disk is short of space. */
  async trim(isDiskShort: boolean): Promise<void> {
    const names = attempt(() => readdirSync(this.#apps)) ?? [];

    for (const cache of names.filter((name) => packageCachePattern.test(name)).map((name) => join(this.#apps, name))) {
      if (this.#builds.has(cache) || attempt(() => readdirSync(cache).length) === 0) continue;

      const idleMs = Math.abs(Date.now() - (statSync(cache, { throwIfNoEntry: false })?.mtimeMs ?? 0));
      const mustGo = isDiskShort || idleMs > packageCacheIdleMsMax || (await this.#hasGrownTooLarge(cache));
      if (mustGo && !this.#builds.has(cache)) await remove(cache);
    }
  }

  async #hasGrownTooLarge(cache: string): Promise<boolean> {
    if (this.#measured.has(cache)) return false;

    this.#measured.add(cache);
    const sizes = await measureBytes([cache]);
    return sizes === undefined || (sizes.get(cache) ?? 0) > this.#bytesMax;
  }
}
