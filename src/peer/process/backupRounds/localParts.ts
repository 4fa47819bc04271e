import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { checkBlobs } from '../../../apps/runner/index.ts';
import { attempt } from '../../../foundation/base/index.ts';
import { storePart, systemPart } from '../../../management/backup/index.ts';
import type { SystemEntry } from '../../../management/backup/writer/index.ts';
import { checkVideoFolder } from '../../../video/server/index.ts';
import {
  type BeforeWrite,
  checkStoreFiles,
  checkSystemFiles,
  type Origin,
  type SystemSecrets,
  writeStoreFiles,
  writeSystemFiles,
} from '../../backupFiles/index.ts';
import type { Scratch } from '../repository/index.ts';
import { backupPace, unchangedCheckMs } from '../repository/index.ts';
import type { SavedImage } from '../runtime/index.ts';
import type { StoredVideo } from '../video/index.ts';
import type { LocalPart, Trial } from './partBackups.ts';

interface Writer {
  readonly entry: SystemEntry;
  readonly scratch: Scratch;
  readonly signal: AbortSignal;
}

/** The change log that a backup of the store belongs to. */
interface Chain {
  readonly chain: number;
  onBegin(sequence: number): void;
  onBase(origin: Origin): Promise<void>;
}

/** A new chain needs another backup within the round. */
export function localStore(writer: Writer, dueMs: number, log: Chain | undefined): LocalPart {
  const provide = fromScratch(writer, async (...target) => {
    const origin = await writeStoreFiles({ ...writer.entry, isBase: log !== undefined }, ...target);
    if (log === undefined) return;

    if (origin === undefined) throw new Error('a cell has not told its place in the change log');
    await log.onBase(origin);
  });

  const version = log === undefined ? String(dueMs) : `${dueMs} ${log.chain}`;
  return { ...storePart, version, chain: log?.chain, onBegin: log?.onBegin, provide, check: checkStoreFiles };
}

export function localSystem(writer: Writer, secrets: SystemSecrets, version: string): LocalPart {
  const provide = fromScratch(writer, (...target) => writeSystemFiles(writer.entry, secrets, ...target));
  return { ...systemPart, version, provide, check: checkSystemFiles };
}

export function localVideo({ id, name, index, folder, bytes }: StoredVideo): LocalPart {
  return {
    kind: 'video',
    name,
    data: id,
    version: index,
    checkMs: unchangedCheckMs,
    provide: (save) => save(folder, bytes),
    check: (directory) => checkVideoFolder(directory, index),
  };
}

export function localImage(image: SavedImage): LocalPart {
  const { digest, name, folder } = image;

  return {
    kind: 'image',
    name,
    data: digest,
    version: digest,
    checkMs: unchangedCheckMs,
    provide: (save) => save(folder, bytesOf(folder, readdirSync(folder))),
    check: (directory) => checkBlobs((blob) => join(directory, blob), digest),
    firstTrial: (isVerified) => trialOfNewBlobs(image, isVerified),
  };
}

/**
 * The repository stores equal files once. So a blob that a verified image has too is not downloaded. Its file on this
 * peer, from which the backup was made, is checked instead.
 */
function trialOfNewBlobs({ digest, folder }: SavedImage, isVerified: (data: string) => boolean): Trial {
  const images = dirname(folder);
  const verified = readdirSync(images).filter((hex) => isVerified(`sha256:${hex}`));
  const blobsOf = (hex: string): readonly string[] => attempt(() => readdirSync(join(images, hex))) ?? [];
  const own = readdirSync(folder);
  const related = verified.filter((hex) => blobsOf(hex).some((name) => own.includes(name)));
  const shared = new Set(related.flatMap(blobsOf));
  const names = own.filter((name) => !shared.has(name));

  return {
    names,
    bytes: bytesOf(folder, names),
    reliesOn: related.map((hex) => `sha256:${hex}`),
    check: (directory) => checkBlobs((name) => join(shared.has(name) ? folder : directory, name), digest),
  };
}

function bytesOf(folder: string, names: readonly string[]): number {
  return names.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
}

/** The files go to the local disk first, so a slow repository does not keep cells pinned. */
function fromScratch(
  { scratch, signal }: Writer,
  write: (directory: string, beforeWrite: BeforeWrite) => Promise<void>,
): LocalPart['provide'] {
  return (save) =>
    scratch.use(0, async (directory) => {
      const pace = backupPace(signal);
      let total = 0;

      await write(directory, async (bytes) => {
        total += bytes;
        await scratch.requireRoom(bytes);
        await pace();
      });
      return save(directory, total);
    });
}
