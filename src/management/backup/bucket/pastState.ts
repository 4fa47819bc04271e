import { type Bucket, BucketError } from './bucket.ts';
import { catalogName, decodeCatalog } from './catalog.ts';
import { catalogBytesMax, dateStepMs } from './limits.ts';
import {
  type ObjectVersion,
  repositoryFilePattern,
  requireFewObjects,
  type StoredObject,
  versionsOf,
} from './listings.ts';

/** The files of a repository at a past time. Only the times of the bucket choose among their versions (BACKUP-17). */
export class PastState {
  readonly files: ReadonlyMap<string, StoredObject>;
  readonly #bucket: Bucket;
  readonly #atMs: number;
  /** By the name of a file. */
  readonly #versions = new Map<string, Promise<string | undefined>>();

  private constructor(bucket: Bucket, atMs: number, files: readonly StoredObject[]) {
    this.#bucket = bucket;
    this.#atMs = atMs;
    this.files = new Map(files.map((file) => [file.name, file]));
  }

  /** Reads the last protected state up to a time. A repository that had none is read by its delete markers. */
  static async read(bucket: Bucket, atMs: number): Promise<PastState> {
    const time = new Date(atMs).toISOString();
    const version = await lastVersionOf(bucket, catalogName, atMs);
    if (atMs > bucket.dateMs + dateStepMs) throw new BucketError(`${time} is in the future of the bucket`);

    const files = await (version === undefined ? undeletedFiles(bucket, atMs) : filesIn(bucket, version));
    if (files.every(({ name }) => name !== 'config')) throw new BucketError(`the bucket has no repository of ${time}`);

    return new PastState(bucket, version?.modifiedMs ?? atMs, files);
  }

  /** Returns the id of the version of one of its files; undefined if that is gone. */
  versionOf(name: string): Promise<string | undefined> {
    const known = this.#versions.get(name);
    if (known !== undefined) return known;

    const search = lastVersionOf(this.#bucket, name, this.#atMs).then((version) => version?.id);
    this.#versions.set(name, search);
    search.catch(() => this.#versions.delete(name));
    return search;
  }
}

async function lastVersionOf(bucket: Bucket, name: string, atMs: number): Promise<ObjectVersion | undefined> {
  let last: ObjectVersion | undefined;
  for await (const one of versionsOf(bucket, name))
    if (one.name === name && !one.isDeleteMarker && isLater(one, last, atMs)) last = one;

  return last;
}

async function filesIn(bucket: Bucket, { id, modifiedMs }: ObjectVersion): Promise<readonly StoredObject[]> {
  const bytes = await bucket.read({ method: 'GET', name: catalogName, query: { versionId: id } }, catalogBytesMax);
  const catalog = await decodeCatalog(bytes);
  if (catalog === undefined)
    throw new BucketError(`the catalog of ${new Date(modifiedMs).toISOString()} is damaged. Choose an earlier time`);

  return catalog.files;
}

/** A listing has the versions of a file together, so a file that was deleted by then needs no memory. */
async function undeletedFiles(bucket: Bucket, atMs: number): Promise<readonly StoredObject[]> {
  const files: StoredObject[] = [];
  let last: ObjectVersion | undefined;

  for await (const one of versionsOf(bucket, '')) {
    if (!repositoryFilePattern.test(one.name) || !isLater(one, one.name === last?.name ? last : undefined, atMs))
      continue;

    if (files.at(-1)?.name === one.name) files.pop();
    if (!one.isDeleteMarker) requireFewObjects(files.push(one));
    last = one;
  }

  return files;
}

/** Of two versions with the same time, a listing has the newer one first. */
function isLater(one: ObjectVersion, last: ObjectVersion | undefined, atMs: number): boolean {
  return one.modifiedMs <= atMs && (last === undefined || one.modifiedMs > last.modifiedMs);
}
