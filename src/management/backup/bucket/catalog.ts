import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { catalogBytesMax, objectsMax } from './limits.ts';
import { repositoryFilePattern, type StoredObject } from './listings.ts';

/** One state of a repository whose files are all locked. Delete markers cannot be locked, so they prove no state. */
export interface Catalog {
  /** The end of their locks, in milliseconds since 1970. */
  readonly untilMs: number;
  readonly files: readonly StoredObject[];
}

/** Each state is a version of this object. */
export const catalogName = 'selfman-catalog';

/** The line of a file. It changes when the file is overwritten. */
export function lineOf({ name, bytes, modifiedMs }: StoredObject): string {
  return `${name} ${bytes} ${modifiedMs}`;
}

export function encodeCatalog({ untilMs, files }: Catalog): Promise<Buffer> {
  return promisify(gzip)([`selfman catalog 1 ${untilMs}`, ...files.map(lineOf)].join('\n'));
}

/** Returns undefined for anything else than a whole catalog. */
export async function decodeCatalog(bytes: Buffer): Promise<Catalog | undefined> {
  const text = await promisify(gunzip)(bytes, { maxOutputLength: catalogBytesMax }).then(String, () => '');
  const [head = '', ...lines] = text.split('\n', objectsMax + 2);
  const until = /^selfman catalog 1 (\d{1,15})$/.exec(head)?.[1];

  const files = lines.flatMap((line) => fileIn(line) ?? []);
  const isWhole = until !== undefined && files.length === lines.length && files.length <= objectsMax;
  return isWhole ? { untilMs: Number(until), files } : undefined;
}

function fileIn(line: string): StoredObject | undefined {
  const [, name = '', bytes, modified] = /^(\S+) (\d{1,15}) (\d{1,15})$/.exec(line) ?? [];

  return repositoryFilePattern.test(name) ? { name, bytes: Number(bytes), modifiedMs: Number(modified) } : undefined;
}
