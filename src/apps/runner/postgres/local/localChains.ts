import { globSync } from 'node:fs';
import { link, lstat, mkdir, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { publish } from '../../../../foundation/disk/index.ts';
import {
  type Database,
  type DatabaseOrder,
  type KeptPoint,
  type LocalBackupState,
  surplusBaseOf,
} from '../../../hosting/index.ts';
import type { DataContext } from '../../data/index.ts';
import { privateDirectoryMode, remove, spaceOf } from '../../machine/index.ts';
import {
  type BaseBackup,
  type Chain,
  chainsIn,
  firstSegmentName,
  historyPattern,
  logFolderName,
  markName,
  namesIn,
  readNote,
  segmentPattern,
  writeNote,
} from '../chains/backupChains.ts';

/** A chain with one base backup, unless that is still being written. */
export interface LocalChain extends Chain {
  /** The ids of the restore points that its log has. */
  readonly points: readonly string[];
  readonly bytes: number;
}

/** The folder in a chain with an empty note for each of its points. */
const pointsName = 'points';

/** Returns the folder with the local backups of all databases. */
export function localFolderIn(stores: string): string {
  return join(stores, 'backups');
}

/** Returns that folder and those of its databases, if there are any. */
export function localFoldersIn(stores: string): readonly string[] {
  return globSync(['backups/', 'backups/*/'], { cwd: stores }).map((path) => join(stores, path));
}

export function localFolderOf(stores: string, { name, id }: Pick<Database, 'name' | 'id'>): string {
  return join(localFolderIn(stores), `${name}.${id}`);
}

/** Returns the chains in the folder of one database, the newest first. */
export async function localChainsIn(folder: string): Promise<readonly LocalChain[]> {
  const chains = await chainsIn(folder);

  return Promise.all(
    chains.map(async (chain) => ({
      ...chain,
      points: (await namesIn(join(chain.path, pointsName))).filter((name) => /^[0-9a-f]+$/.test(name)),
      bytes: await bytesIn([join(chain.path, logFolderName), ...chain.bases.map(({ path }) => path)]),
    })),
  );
}

async function bytesIn(folders: readonly string[]): Promise<number> {
  let bytes = 0;

  // A segment gets another name when it is complete.
  for (const folder of folders)
    for (const name of await namesIn(folder))
      bytes += (await lstat(join(folder, name)).catch(() => undefined))?.size ?? 0;
  return bytes;
}

/** The local backups of one database on this disk. They stay for their points after another peer has become the archiver. */
export class LocalChains {
  readonly path: string;
  /** The newest first; undefined until they are read. */
  all: readonly LocalChain[] | undefined;
  readonly #context: DataContext;
  /** The end of the last change. Changes take turns. */
  #turn: Promise<unknown>;
  #isTidying = false;

  /** `isNew`: there is no folder yet. */
  constructor(context: DataContext, record: Database, isNew: boolean) {
    this.path = localFolderOf(context.stores, record);
    this.#context = context;
    this.#turn = context.machine.isAlone;

    if (isNew) this.all = [];
    else this.change(async () => undefined).catch(() => (this.all = []));
  }

  /** `continuedMs`: the time of the base backup that still gets the log. */
  stateWith(continuedMs: number | undefined): Pick<LocalBackupState, 'spans' | 'points'> {
    const all = this.all ?? [];

    return {
      spans: all.flatMap(({ bases, markMs = 0 }) =>
        bases.map(({ atMs }) => ({ fromMs: atMs, toMs: atMs === continuedMs ? undefined : Math.max(atMs, markMs) })),
      ),
      points: all.flatMap(({ points }) => points),
    };
  }

  /** Runs `work` while nothing is removed, and reads the chains again. */
  change<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(async () => {
      const result = await work();
      this.all = await localChainsIn(this.path);
      this.#context.changed();

      return result;
    });

    this.#turn = done.catch(() => undefined);
    return done;
  }

  notePoint(chain: string, id: string): Promise<void> {
    return this.change(async () => {
      await mkdir(join(chain, pointsName), { recursive: true });
      await writeNote(join(chain, pointsName, id), '');
    });
  }

  /** Removes one surplus chain or note. A failure is repeated with the next order. */
  tidy(order: DatabaseOrder, self: string): void {
    const path = this.#isTidying ? undefined : this.#surplusOf(order, self);
    if (path === undefined) return;

    this.#isTidying = true;
    void this.change(() => remove(path))
      .catch(() => undefined)
      .finally(() => (this.#isTidying = false));
  }

  #surplusOf({ record, spec }: DatabaseOrder, self: string): string | undefined {
    const { points = [], hold, archiver, lineage } = record;
    if (!this.all?.length) return undefined;

    const current = archiver === self && this.all[0]!.lineage === lineage ? this.all[0] : undefined;

    // The record lists a point only after its hold.
    const kept: readonly KeptPoint[] = hold === undefined ? points : [...points, { id: hold.id, isProtected: true }];
    const bases = this.all.toReversed().map((chain) => {
      const own = kept.filter(({ id }) => chain.points.includes(id));
      const toMs = chain.markMs ?? chain.bases[0]?.atMs ?? 0;
      const isProtected = own.some((one) => one.isProtected);
      return { ...chain, toMs, hasPoints: own.length > 0, isProtected, isCurrent: chain === current };
    });

    const { free: freeBytes, total: totalBytes } = spaceOf(this.#context.stores);
    const keepsProtected = spec?.isChanging === true || hold !== undefined;
    const surplus = surplusBaseOf(bases, { freeBytes, totalBytes, keepsProtected }, Date.now());
    if (surplus !== undefined) return surplus.path;

    const notesOf = (chain: LocalChain): readonly string[] =>
      chain.points.filter((id) => kept.every((one) => one.id !== id)).map((id) => join(chain.path, pointsName, id));
    return this.all.flatMap(notesOf)[0];
  }
}

export function writeMark(chain: string, atMs: number): Promise<void> {
  return writeNote(join(chain, markName), new Date(atMs).toISOString());
}

/** Makes a new chain of a base backup, with links to the log that follows its start. */
export async function moveToChain(base: BaseBackup, chain: string, markMs: number): Promise<void> {
  const draft = join(dirname(chain), 'draft');
  await remove(draft);

  await linkLog(base.chain, draft, (await readNote(join(base.path, firstSegmentName)))!);
  await writeMark(draft, markMs);
  await rename(base.path, join(draft, basename(base.path)));
  await publish(draft, chain);
}

async function linkLog(from: string, to: string, firstSegment: string): Promise<void> {
  await mkdir(join(to, logFolderName), { recursive: true, mode: privateDirectoryMode });

  for (const name of await namesIn(join(from, logFolderName)))
    if (historyPattern.test(name) || (segmentPattern.test(name) && name >= firstSegment))
      await link(join(from, logFolderName, name), join(to, logFolderName, name));
}
