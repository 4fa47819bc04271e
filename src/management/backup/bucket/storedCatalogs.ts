import { Bucket, type BucketError, isRefusal } from './bucket.ts';
import { type Catalog, type CatalogHead, catalogName, decodeCatalog, decodeHead } from './catalog.ts';
import { catalogBytesMax, catalogHeadBytesMax, parallelHeadsMax } from './limits.ts';
import { type ObjectVersion, versionsOf } from './listings.ts';

/** A version of the catalog. Any key can have written it. */
export interface StoredCatalog extends CatalogHead {
  readonly versionId: string;
  /** The date of the version in the bucket. Some servers renew it with each change of a lock. */
  readonly modifiedMs: number;
}

/** Returns the protected states of a repository, the newest first. Rejects with a `BucketError`. */
export function listStates(address: string): Promise<readonly StoredCatalog[]> {
  return listCatalogs(new Bucket(address));
}

/** Returns the versions that begin like a catalog, the newest first by the time inside them. */
export async function listCatalogs(bucket: Bucket): Promise<readonly StoredCatalog[]> {
  const versions: ObjectVersion[] = [];
  for await (const one of versionsOf(bucket, catalogName))
    if (one.name === catalogName && one.bytes > 0 && one.bytes <= catalogBytesMax) versions.push(one);

  const catalogs: StoredCatalog[] = [];
  let refusal: BucketError | undefined;
  const onError = (error: unknown): undefined => {
    if (!isRefusal(error)) throw error;
    refusal = error;
  };

  for (let start = 0; start < versions.length; start += parallelHeadsMax) {
    const batch = versions.slice(start, start + parallelHeadsMax);
    const heads = await Promise.all(batch.map((one) => readHead(bucket, one).catch(onError)));
    catalogs.push(...heads.filter((head) => head !== undefined));
  }

  // One unreadable version must not hide the others. If none is readable, the key lacks a permission.
  if (catalogs.length === 0 && refusal !== undefined) throw refusal;
  return catalogs.sort((a, b) => b.atMs - a.atMs || b.modifiedMs - a.modifiedMs);
}

/** Returns the first of some catalogs that is not damaged. */
export async function firstWholeCatalog(
  bucket: Bucket,
  candidates: readonly StoredCatalog[],
): Promise<(StoredCatalog & Catalog) | undefined> {
  for (const stored of candidates) {
    const query = { versionId: stored.versionId };
    const bytes = await bucket.read({ method: 'GET', name: catalogName, query }, catalogBytesMax);
    const catalog = await decodeCatalog(bytes, stored.id);
    if (catalog !== undefined) return { ...stored, ...catalog };
  }

  return undefined;
}

async function readHead(bucket: Bucket, version: ObjectVersion): Promise<StoredCatalog | undefined> {
  const { name, bytes, versionId, modifiedMs } = version;
  const headers = { range: `bytes=0-${Math.min(bytes, catalogHeadBytesMax) - 1}` };
  const head = decodeHead(await bucket.read({ method: 'GET', name, query: { versionId }, headers }, catalogBytesMax));

  return head && { ...head, versionId, modifiedMs };
}
