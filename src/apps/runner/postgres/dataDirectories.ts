import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { publish, publishFileSync, publishSync, syncTree } from '../../../foundation/disk/index.ts';
import type { Database } from '../../hosting/index.ts';
import { diskReserveBytes, replacedName, replaceFile, StoreFolder } from '../data/index.ts';
import { makePassage, privateFileMode, remove, removedName, spaceOf } from '../machine/index.ts';
import { clockSettleMs, oldLineageMs } from './limits.ts';
import type { PostgresHome } from './postgresHome.ts';

/** A data directory gets the name of its lineage only when it is complete. */
const draftName = 'draft';
/** The suffix of a copy while its successor takes its name. */
const replacedSuffix = '.replaced';
const lineagePattern = /^[0-9a-f]+(\.replaced)?$/;
/** A directory that is out of use since the time in its name. */
const retiredPattern = /^[0-9a-f]+\.replaced-(\d+)$/;
/** When this process first saw each such directory, by its path. */
const sightings = new Map<string, { readonly monotonicMs: number; readonly wasOld: boolean }>();

interface CopyRequest {
  readonly lineage: string;
  readonly bytes: number;
  /** The earlier copy has followed this primary, so it has no commits or pages of its own. */
  readonly hasFollowed: boolean;
}

/** Creates a new database. After a failure the next attempt begins again, also with the init scripts of an image. */
export async function createDirectory(home: PostgresHome, signal: AbortSignal): Promise<void> {
  const draft = home.pathOf(draftName);
  await remove(draft);

  await home.create(draft, signal);
  await publish(draft, home.pathOf(home.record.lineage));
}

/** Copies the primary. The earlier copy stays for a day (PG-9). */
export async function copyDirectory(
  home: PostgresHome,
  { lineage, bytes, hasFollowed }: CopyRequest,
  signal: AbortSignal,
): Promise<void> {
  const draft = home.pathOf(draftName);
  await remove(draft);
  await home.folder.prepare(home.uid);
  if (spaceOf(home.folder.base).free < bytes + diskReserveBytes) {
    removeExpired(home.folder.own);
    const isKeeping = hasAnyDirectory(home.folder.own);
    throw new Error(
      `the disk has no room for a copy${isKeeping ? ` beside the replaced one in ${home.folder.own}` : ''}`,
    );
  }

  try {
    const words = [
      'pg_basebackup',
      '-D',
      home.shownPathOf(draft),
      '--checkpoint=fast',
      '--no-manifest',
      '--no-password',
    ];
    await home.run(words, { directory: draft, env: await home.primaryLogin() }, signal);
  } catch (error) {
    await remove(draft);
    throw error;
  }

  await replaceDirectory(home.folder.own, lineage);
  if (hasFollowed) await removeRepeatedCopy(home.folder.own, lineage);
}

/**
 * PG-9: a copy without commits of its own stays too, because checksums do not show that the primary has lost a file or
 * its end. It goes only if an earlier one is kept, so that a standby that is copied again and again fills no disk.
 */
export async function removeRepeatedCopy(own: string, lineage: string): Promise<void> {
  const replaced = lineage + replacedSuffix;

  if (namesIn(own).some((name) => name.startsWith(`${replaced}-`))) await remove(join(own, replaced));
}

/** Gives the draft the name of a lineage, and sets an earlier directory of that name aside. */
export async function replaceDirectory(own: string, lineage: string): Promise<void> {
  const draft = join(own, draftName);
  const path = join(own, lineage);
  await syncTree(draft);

  // Both renames happen in one turn. Between them, `hasDirectory` would bring the earlier directory back.
  if (existsSync(path)) {
    retire(own, lineage + replacedSuffix);
    renameSync(path, path + replacedSuffix);
  }
  publishSync(draft, path);
}

/** Whether the files of a lineage are in `own`. It undoes a replacement that a crash has interrupted. */
export function hasDirectory(own: string, lineage: string): boolean {
  const path = join(own, lineage);
  if (!existsSync(path)) attempt(() => renameSync(path + replacedSuffix, path));
  return existsSync(path);
}

/** Begins the last day of all directories but those of the given lineages (PG-9). */
export function retireOthers(own: string, lineages: readonly (string | undefined)[]): void {
  for (const name of namesIn(own)) if (lineagePattern.test(name) && !lineages.includes(name)) retire(own, name);
}

/** Removes the directories whose last day is over, and finishes removals that a crash has interrupted. */
export function removeExpired(own: string, monotonicMs = performance.now()): void {
  for (const name of namesIn(own)) {
    const path = join(own, name);
    const retiredMs = retiredPattern.exec(name)?.[1];
    const mustGo =
      retiredMs === undefined ? name.startsWith(removedName) : isDayOver(path, Number(retiredMs), monotonicMs);
    if (!mustGo) continue;

    sightings.delete(path);
    void remove(path);
  }
}

/**
 * CLOCK-1: the day is measured by this process. The wall clock only covers restarts, and must have called the directory
 * old since it was first seen, for longer than it takes to correct a clock after a boot.
 */
function isDayOver(path: string, retiredMs: number, monotonicMs: number): boolean {
  const isOld = Date.now() - retiredMs > oldLineageMs;
  const first = sightings.get(path) ?? { monotonicMs, wasOld: isOld };
  sightings.set(path, first);

  return monotonicMs - first.monotonicMs > (first.wasOld && isOld ? clockSettleMs : oldLineageMs);
}

/** Moves a copy that another peer has replaced to the files that stay for a day. It may have commits of its own (PG-9). */
export function retireCopy(stores: string, record: Pick<Database, 'name' | 'id'>): void {
  const { base, own } = new StoreFolder(stores, record);
  if (!hasAnyDirectory(own)) return;

  // On a full disk this fails, and the copy is removed like any other.
  attempt(() => {
    makePassage(join(stores, replacedName));
    renameSync(base, join(stores, replacedName, `${Date.now()}.${record.name}.${record.id}`));
  });
}

function hasAnyDirectory(own: string): boolean {
  return namesIn(own).some((name) => lineagePattern.test(name) || retiredPattern.test(name));
}

function retire(own: string, name: string): void {
  const [lineage] = name.split('.');
  attempt(() => renameSync(join(own, name), join(own, `${lineage}${replacedSuffix}-${Date.now()}`)));
}

function namesIn(own: string): readonly string[] {
  return attempt(() => readdirSync(own)) ?? [];
}

/** PG-18: the reason why a copy must not follow again before it is replaced. It outlasts restarts and failed attempts. */
export class DamageNote {
  readonly #path: string;
  reason: string | undefined;

  constructor(base: string) {
    this.#path = join(base, 'damaged');
    this.reason = attempt(() => readFileSync(this.#path, 'utf8'));
  }

  set(reason: string): void {
    this.reason = reason;

    // On a full disk only this process knows it, and the next one finds the damage again.
    attempt(() => publishFileSync(this.#path, reason, privateFileMode));
  }

  clear(): void {
    this.reason = undefined;
    rmSync(this.#path, { force: true });
  }
}

/** The lineage and the term in which this copy was promoted last. */
export class Promotion {
  readonly #path: string;
  readonly #newPath: string;

  constructor(base: string) {
    this.#path = join(base, 'promoted');
    this.#newPath = join(base, 'new-lineage');
  }

  /** Like `noteOrigin`, beside a copy that still runs. The term of the new lineage is not known yet. */
  noteNew(lineage: string): Promise<void> {
    return replaceFile(this.#newPath, lineage, undefined);
  }

  /** For a primary before its start: the first term with such a lineage needs no promotion. */
  async takeNew(record: Database): Promise<void> {
    if (attempt(() => readFileSync(this.#newPath, 'utf8')) !== record.lineage) return;

    await this.noteNew('');
    await this.note(record);
  }

  isOf({ lineage, term }: { readonly lineage: string; readonly term: number }): boolean {
    return attempt(() => readFileSync(this.#path, 'utf8')) === `${lineage} ${term}`;
  }

  /**
   * For the copy with which a lineage begins, before it has its name. No other primary has had its timeline, and a start
   * as a standby would empty its unlogged tables.
   */
  static async noteOrigin(folder: StoreFolder, uid: number | undefined, record: Database): Promise<void> {
    await folder.prepare(uid);
    await new Promotion(folder.base).note(record);
  }

  note({ lineage, term }: { readonly lineage: string; readonly term: number }): Promise<void> {
    return replaceFile(this.#path, `${lineage} ${term}`, undefined);
  }
}
