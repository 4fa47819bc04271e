import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { list } from 'tar';
import { newestFirst, type Sequenced } from '../../../../management/backup/index.ts';
import { replaceFile } from '../../data/index.ts';
import { errorTailBytesMax } from '../../machine/index.ts';

/** A folder with the log that one peer has received of one lineage, without a gap, and with base backups. */
export interface Chain {
  readonly path: string;
  readonly lineage: string;
  /** The id of its database. Earlier versions did not note that, and then the lineage stands for it. */
  readonly owner: string;
  /** Its last mark: the log has a commit after this time. Missing if that is unknown. */
  readonly markMs?: number;
  /** The newest first. */
  readonly bases: readonly BaseBackup[];
}

/** The sequence number of a base backup, and the running time of the backups of its database. */
export interface BasePlace {
  readonly sequence: number;
  readonly runMs: number;
}

/** A complete base backup. Those of earlier versions have no place. */
export interface BaseBackup extends Partial<BasePlace> {
  readonly chain: string;
  readonly path: string;
  /** When it ended, in milliseconds since 1970. It can be restored to any later time of its chain. */
  readonly atMs: number;
}

export const logFolderName = 'wal';
/** The notes in a chain. */
export const ownerName = 'owner';
export const markName = 'mark';
/** The notes in a base backup: the first segment that it needs from its chain, its place, and the time of its test restore. */
export const firstSegmentName = 'first-segment';
export const placeName = 'place';
export const verifiedName = 'verified';
/** An empty note in the base backup of a database with an image. */
export const fromImageName = 'from-image';

export const segmentBytes = 16 * 2 ** 20;
export const segmentPattern = /^[0-9A-F]{24}(\.partial)?$/;
export const historyPattern = /^[0-9A-F]{8}\.history$/;
const basePattern = /^base-(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-([\d.]+)Z$/;

/** Returns the chains of all databases with one name, the newest first. Their names end in a sequence number. */
export async function chainsIn(folder: string): Promise<readonly Chain[]> {
  const names = (await namesIn(folder)).filter((name) => /^\w+-\w+-\d{13}$/.test(name));
  names.sort((a, b) => Number(b.slice(-13)) - Number(a.slice(-13)));
  return Promise.all(names.map((name) => readChain(join(folder, name))));
}

async function readChain(path: string): Promise<Chain> {
  const lineage = basename(path).split('-')[0]!;
  const owner = (await readNote(join(path, ownerName))) || lineage;

  const mark = await readNote(join(path, markName));
  const markMs = mark?.endsWith('Z') ? Date.parse(mark) : Number.NaN;

  return { path, lineage, owner, bases: await baseBackupsIn(path), ...(!Number.isNaN(markMs) && { markMs }) };
}

/** PG-7: `owners` are ids of databases or of lineages. All chains of a lineage belong to one database. */
export function chainsOf(owners: readonly string[], chains: readonly Chain[]): readonly Chain[] {
  const lineages = chains.filter(({ owner }) => owners.includes(owner)).map(({ lineage }) => lineage);
  return chains.filter(({ lineage }) => owners.includes(lineage) || lineages.includes(lineage));
}

export function baseNameAt(atMs: number): string {
  return `base-${new Date(atMs).toISOString().replaceAll(':', '-')}`;
}

/** Returns the base backups of a chain, the newest first. */
async function baseBackupsIn(chain: string): Promise<readonly BaseBackup[]> {
  const found = (await namesIn(chain)).flatMap((name) => {
    const [, day, hour, minute, second] = basePattern.exec(name) ?? [];
    const atMs = Date.parse(`${day}T${hour}:${minute}:${second}Z`);
    return Number.isNaN(atMs) ? [] : { chain, path: join(chain, name), atMs };
  });

  const bases = await Promise.all(found.map(async (base) => ({ ...base, ...(await placeOf(base.path)) })));
  return bases.sort(newestBaseFirst);
}

async function placeOf(base: string): Promise<BasePlace | undefined> {
  const [, sequence, runMs] = /^(\d{1,15}) (\d{1,15})$/.exec((await readNote(join(base, placeName))) ?? '') ?? [];
  return sequence === undefined ? undefined : { sequence: Number(sequence), runMs: Number(runMs) };
}

export function asSequenced({ sequence, runMs, atMs }: BaseBackup): Sequenced & { readonly runMs: number | undefined } {
  return { sequence, runMs, fromMs: atMs, toMs: atMs };
}

export function newestBaseFirst(a: BaseBackup, b: BaseBackup): number {
  return newestFirst(asSequenced(a), asSequenced(b));
}

/** Returns the end of the name of a chain that begins after these: the time, unless that is not later than theirs. */
export function nextChainNumber(chains: readonly Chain[], nowMs: number): string {
  const number = Math.max(nowMs, ...chains.map(({ path }) => Number(path.slice(-13)) + 1));
  return String(number).padStart(13, '0');
}

/** Returns the names of the segments in the log of a chain, the oldest first. */
export async function segmentsIn(chain: string): Promise<readonly string[]> {
  return (await namesIn(join(chain, logFolderName))).filter((name) => segmentPattern.test(name)).sort();
}

/** Returns the name that a file of the log has when it is complete. */
export function finalNameOf(name: string): string {
  return name.replace(/\.partial$/, '');
}

/** Returns the segment in which a base backup ends. */
export async function lastSegmentOf(base: string): Promise<string> {
  const names: string[] = [];
  await list({ file: join(base, 'pg_wal.tar'), onEntry: ({ path }) => names.push(path) });

  const last = names.sort().findLast((name) => segmentPattern.test(name));
  if (last === undefined) throw new Error('its backup has no log');
  return last;
}

/** Empty if the folder is missing. An unreadable one throws, because a chain that looks empty would be removed. */
export async function namesIn(folder: string): Promise<readonly string[]> {
  return (await readdir(folder).catch(ignoreMissing)) ?? [];
}

/** Returns the text of a small file; undefined if it is missing. */
export function readNote(path: string): Promise<string | undefined> {
  return text(createReadStream(path, { end: errorTailBytesMax })).catch(ignoreMissing);
}

export function writeNote(path: string, note: string): Promise<void> {
  return replaceFile(path, note, undefined);
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
}
