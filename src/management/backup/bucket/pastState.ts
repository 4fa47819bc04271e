import { type Bucket, BucketError } from './bucket.ts';
import { dateStepMs } from './limits.ts';
import {
  type ObjectVersion,
  repositoryFilePattern,
  requireFewObjects,
  type StoredObject,
  versionsOf,
} from './listings.ts';
import { firstWholeCatalog, listCatalogs } from './storedCatalogs.ts';

/** The files of a repository in the past, by their names. Each has the id of its version (BACKUP-17). */
export type PastState = ReadonlyMap<string, StoredObject>;

/** `at`: the id of a protected state, or a time on the clock of the bucket. */
export async function readPastState(bucket: Bucket, at: number | string): Promise<PastState> {
  const files = await (typeof at === 'string' ? filesOfState(bucket, at) : filesAt(bucket, at));
  if (files.every(({ name }) => name !== 'config'))
    throw new BucketError(`the bucket has no repository of ${typeof at === 'string' ? at : timeOf(at)}`);

  return new Map(files.map((file) => [file.name, file]));
}

async function filesOfState(bucket: Bucket, id: string): Promise<readonly StoredObject[]> {
  const candidates = (await listCatalogs(bucket)).filter((one) => one.id === id);
  const catalog = await firstWholeCatalog(bucket, candidates);
  if (catalog === undefined) throw new BucketError(`the bucket has no state ${id}, or it is damaged`);

  return catalog.files;
}

/** Reads the last protected state up to a time. A repository that had none is read by its delete markers. */
async function filesAt(bucket: Bucket, atMs: number): Promise<readonly StoredObject[]> {
  const candidates = (await listCatalogs(bucket)).filter((one) => one.atMs <= atMs);
  if (atMs > bucket.dateMs + dateStepMs) throw new BucketError(`${timeOf(atMs)} is in the future of the bucket`);

  const catalog = await firstWholeCatalog(bucket, candidates);
  if (catalog === undefined) return undeletedFiles(bucket, atMs);
  if (catalog.modifiedMs <= atMs) return catalog.files;

  // A forgery looks like a pass that was still running, or like an extended lock. So the operator must choose.
  const earlier = candidates.find(({ modifiedMs }) => modifiedMs <= atMs);
  const sentences = [
    `state ${catalog.id} of ${timeOf(catalog.atMs)} was stored or changed at ${timeOf(catalog.modifiedMs)}`,
    `That is after ${timeOf(atMs)}, so it may be forged`,
    earlier && `The last state that was stored by then is ${earlier.id} of ${timeOf(earlier.atMs)}`,
    'Pass the id of a state to --bucket-at. To list all states, run: selfman backups --key FILE --bucket-states',
  ];
  throw new BucketError(sentences.filter(Boolean).join('. '));
}

function timeOf(atMs: number): string {
  return new Date(atMs).toISOString();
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
