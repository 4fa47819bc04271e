import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { stateIdLength } from '../index.ts';
import { catalogBytesMax, catalogHeadBytesMax, objectsMax } from './limits.ts';
import { repositoryFilePattern, type StoredObject } from './listings.ts';

/** One state of a repository whose files are all locked. Delete markers cannot be locked, so they prove no state. */
export interface Catalog {
  /** When its snapshots were listed, and the end of its locks, in milliseconds since 1970. */
  readonly atMs: number;
  readonly untilMs: number;
  readonly files: readonly StoredObject[];
}

/** The first line of a catalog. It has the hash of the rest, so its own hash identifies the whole catalog. */
export interface CatalogHead extends Omit<Catalog, 'files'> {
  readonly id: string;
  readonly bodyHash: string;
}

/** Each state is a version of this object. */
export const catalogName = 'selfman-catalog';

/** The line of a file. It changes when the file is overwritten. */
export function lineOf({ name, bytes, versionId }: StoredObject): string {
  return `${name} ${bytes} ${versionId}`;
}

export async function encodeCatalog({ atMs, untilMs, files }: Catalog): Promise<Buffer> {
  const body = await promisify(gzip)(files.map((file) => `${lineOf(file)}\n`).join(''));
  const head = `selfman catalog 1 ${atMs} ${untilMs} ${hash('sha256', body)}\n`;

  return Buffer.concat([Buffer.from(head), body]);
}

/** Needs only the first bytes of a catalog. Returns undefined for anything else. */
export function decodeHead(bytes: Buffer): CatalogHead | undefined {
  const start = bytes.toString('latin1', 0, catalogHeadBytesMax);
  const [line, at, until, bodyHash] = /^selfman catalog 1 (\d{1,15}) (\d{1,15}) ([\da-f]{64})\n/.exec(start) ?? [];
  if (line === undefined || bodyHash === undefined) return undefined;

  const id = hash('sha256', line).slice(0, stateIdLength);
  return { id, atMs: Number(at), untilMs: Number(until), bodyHash };
}

/** Returns undefined for anything else than a whole catalog with this id. */
export async function decodeCatalog(bytes: Buffer, id: string): Promise<Catalog | undefined> {
  const head = decodeHead(bytes);
  const body = bytes.subarray(bytes.indexOf('\n') + 1);
  if (head?.id !== id || head.bodyHash !== hash('sha256', body)) return undefined;

  const text = await promisify(gunzip)(body, { maxOutputLength: catalogBytesMax }).then(String, () => undefined);
  const lines = text?.split('\n', objectsMax + 1);
  if (lines?.pop() !== '') return undefined;

  const files = lines.flatMap((line) => fileIn(line) ?? []);
  return files.length === lines.length ? { atMs: head.atMs, untilMs: head.untilMs, files } : undefined;
}

function fileIn(line: string): StoredObject | undefined {
  const [, name = '', bytes, versionId = ''] = /^(\S+) (\d{1,15}) (.+)$/.exec(line) ?? [];

  return repositoryFilePattern.test(name) ? { name, bytes: Number(bytes), versionId } : undefined;
}
