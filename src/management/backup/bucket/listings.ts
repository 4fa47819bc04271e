import { type Bucket, BucketError } from './bucket.ts';
import { objectsMax, pagesMax } from './limits.ts';
import { elementsIn, textIn } from './xml.ts';

export interface StoredObject {
  /** Its path within the repository. */
  readonly name: string;
  readonly bytes: number;
  readonly versionId: string;
}

export interface ObjectVersion extends StoredObject {
  /** Its date in the bucket. Some servers renew it with each change of a lock, and some let the writer choose it. */
  readonly modifiedMs: number;
  readonly isLatest: boolean;
  readonly isDeleteMarker: boolean;
}

/** The files of restic that a restore reads. Its locks are not among them. */
export const repositoryFilePattern = /^(?:config|(?:keys|index|snapshots|data\/[\da-f]{2})\/[\da-f]{64})$/;

/** Returns the live files of restic whose paths begin with `start`. */
export async function listFiles(bucket: Bucket, start: string): Promise<readonly StoredObject[]> {
  const files: StoredObject[] = [];

  for await (const one of versionsOf(bucket, start))
    if (one.isLatest && !one.isDeleteMarker && repositoryFilePattern.test(one.name)) requireFewObjects(files.push(one));

  return files;
}

export function requireFewObjects(count: number): void {
  if (count > objectsMax) throw new BucketError(`the repository has more than ${objectsMax} files`);
}

/** Yields the versions and delete markers of all objects whose paths begin with `start`, in the order of the paths. */
export async function* versionsOf(bucket: Bucket, start: string): AsyncGenerator<ObjectVersion> {
  const query = { versions: '', prefix: bucket.prefix + start };
  const markers = { 'key-marker': 'NextKeyMarker', 'version-id-marker': 'NextVersionIdMarker' };

  for await (const xml of pagesOf(bucket, query, markers)) {
    // Some servers send the markers of a page apart from its versions.
    const page = [...versionsIn(xml, 'DeleteMarker', bucket), ...versionsIn(xml, 'Version', bucket)];
    yield* page.sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
  }
}

function versionsIn(xml: string, element: 'Version' | 'DeleteMarker', bucket: Bucket): readonly ObjectVersion[] {
  return elementsIn(xml, element).map((entry) => ({
    ...objectIn(entry, bucket),
    isLatest: textIn(entry, 'IsLatest') === 'true',
    isDeleteMarker: element === 'DeleteMarker',
  }));
}

/** `markers`: for each parameter that continues the listing, the element of a page that has its value. */
async function* pagesOf(
  bucket: Bucket,
  query: Readonly<Record<string, string>>,
  markers: Readonly<Record<string, string>>,
): AsyncGenerator<string> {
  let next = {};

  for (let pages = 0; pages < pagesMax; pages++) {
    const xml = String(await bucket.read({ method: 'GET', query: { ...query, ...next } }));
    const isTruncated = textIn(xml, 'IsTruncated');
    if (isTruncated === undefined) throw new BucketError('the bucket has sent no listing');

    yield xml;
    if (isTruncated !== 'true') return;

    const before = JSON.stringify(next);
    next = Object.fromEntries(Object.entries(markers).map(([name, element]) => [name, textIn(xml, element)]));
    if (JSON.stringify(next) === before) throw new BucketError('the bucket does not continue a listing');
  }

  throw new BucketError(`a listing of the bucket has more than ${pagesMax} pages`);
}

function objectIn(entry: string, { prefix }: Bucket): Omit<ObjectVersion, 'isLatest' | 'isDeleteMarker'> {
  const name = textIn(entry, 'Key')?.slice(prefix.length);
  const bytes = Number(textIn(entry, 'Size') ?? 0);
  const modifiedMs = Date.parse(textIn(entry, 'LastModified') ?? '');
  if (name === undefined || !Number.isSafeInteger(bytes) || bytes < 0 || !(modifiedMs >= 0))
    throw new BucketError('a listing of the bucket has an invalid entry');

  return { name, bytes, modifiedMs, versionId: textIn(entry, 'VersionId') || 'null' };
}
