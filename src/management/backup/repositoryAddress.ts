import { attempt } from '../../foundation/base/index.ts';
import { addressLengthMax } from './limits.ts';

/** All that is needed to read and write a repository. The address and the password are secret. */
export interface RepositoryAccess {
  /** As in the policy: `https://KEY:SECRET@HOST/BUCKET/PATH?region=REGION`, or an absolute path. */
  readonly address: string;
  readonly password: string;
  /** Reads a past state of the bucket, and writes nothing: a time of its clock in milliseconds since 1970, or an id. */
  readonly bucketAt?: number | string | undefined;
}

export interface RepositoryLocation {
  /** The repository as restic names it. It has no secret. */
  readonly name: string;
  /** Missing for a path. */
  readonly login?: { readonly key: string; readonly secret: string; readonly region: string | undefined };
}

export const addressForms = 'https://KEY:SECRET@s3.example.org/BUCKET, or an absolute path';

const pathPattern = /^\/[^\p{C}]+$/u;
/** Secrets of S3 have slashes, which users do not escape. So this is no job for a URL parser. */
const bucketPattern =
  /^(?:s3:)?(https?):\/\/([^:/@]+):(.+)@((?:[\w.-]+|\[[\da-f:]+\])(?::\d{1,5})?(?:\/\w[\w.-]*)+)\/?(?:\?region=([\w-]+))?$/;

/** Returns undefined for an invalid address. */
export function locationOf(address: string): RepositoryLocation | undefined {
  if (address.length > addressLengthMax) return undefined;
  if (pathPattern.test(address)) return { name: address };

  const match = bucketPattern.exec(address);
  if (match === null) return undefined;

  const [, scheme, key, secret, bucket, region] = match;
  const login = { key: decoded(key!), secret: decoded(secret!), region };
  return /^[!-~]+$/.test(login.key + login.secret) ? { name: `s3:${scheme}://${bucket}`, login } : undefined;
}

export function withoutRegion(address: string): string {
  const region = locationOf(address)?.login?.region;
  return region === undefined ? address : address.slice(0, -`?region=${region}`.length);
}

/** Hosts of providers with the bucket in front. restic would take the first part of the path for the bucket. */
const bucketHostPattern =
  /^s3:https?:\/\/([^/]+?)\.(s3(?:[.-][\w.-]+)?\.(?:amazonaws|backblazeb2|wasabisys)\.com|\w+\.digitaloceanspaces\.com)(\/.*)$/;

/** Returns the host and path that restic needs, if a location has the bucket in its host name. */
export function pathStyleOf({ name }: RepositoryLocation): string | undefined {
  const [, bucket, host, path] = bucketHostPattern.exec(name) ?? [];
  return bucket === undefined || bucket.endsWith('.vpce') ? undefined : `${host}/${bucket}${path}`;
}

function decoded(text: string): string {
  return attempt(() => decodeURIComponent(text)) ?? text;
}
