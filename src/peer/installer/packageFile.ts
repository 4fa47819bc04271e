import { createGunzip } from 'node:zlib';
import { attempt, failure, type Result, success } from '../../foundation/base/index.ts';
import { packageEntry } from '../folder/index.ts';
import { manifestBytesMax, unpackedBytesMax } from './limits.ts';

interface Contents {
  readonly manifest: string;
  readonly hasEntry: boolean;
  readonly unpackedBytes: number;
}

/** Returns the SHA-256 in hexadecimal digits. */
export async function hashOf(packed: Uint8Array<ArrayBuffer>): Promise<string> {
  return Buffer.from(await crypto.subtle.digest('SHA-256', packed)).toString('hex');
}

/** Reads a whole package without writing anything. The failure completes "the file". */
export async function inspectPackage(
  packed: Uint8Array,
): Promise<Result<{ readonly version: string; readonly unpackedBytes: number }, string>> {
  const contents = await contentsOf(packed).catch((error: Error) => error);
  if (contents instanceof Error) return failure(`is incomplete, damaged or no .tgz archive (${contents.message})`);

  const { name, version } = attempt(() => JSON.parse(contents.manifest)) ?? {};
  if (name !== 'selfman' || !contents.hasEntry) return failure('is not a package of Selfman, as npm pack makes it');
  if (typeof version !== 'string' || !/^\d+\.\d+\.\d+[\w.+-]{0,64}$/.test(version))
    return failure('has no valid version in its package.json');

  return success({ version, unpackedBytes: contents.unpackedBytes });
}

async function contentsOf(packed: Uint8Array): Promise<Contents> {
  const { entries } = await import('tar');
  let manifest = '';
  let hasEntry = false;
  let unpackedBytes = 0;

  // A pass of its own, because `tar` stops at the last entry, before the checksum of gzip.
  for await (const chunk of createGunzip().end(packed)) {
    unpackedBytes += chunk.length;
    if (unpackedBytes > unpackedBytesMax) throw new Error('it unpacks to more than 1 GiB');
  }

  for await (const entry of entries(packed, { strict: true })) {
    const path = entry.path.replace(/^\.\//, '');
    hasEntry ||= path === `package/${packageEntry}`;
    if (path === 'package/package.json' && entry.size <= manifestBytesMax) manifest = await entry.text();
  }

  return { manifest, hasEntry, unpackedBytes };
}
