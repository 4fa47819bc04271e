import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { failure, type Result, success } from '../base/index.ts';
import { draftOf } from '../disk/index.ts';
import { type Authorities, listOf } from './authorities.ts';
import { newKey } from './certificate.ts';
import { peerKeyFileName } from './peerKey/peerKeyFile.ts';
import { writePrivateFile } from './privateFile.ts';

export const keyFileName = 'keys.json';
/** The private key of a machine that is redeeming an invitation. */
const joinKeyFileName = 'join.key';
export const keyFileNames: readonly string[] = [keyFileName, joinKeyFileName, peerKeyFileName].flatMap((name) => [
  name,
  draftOf(name),
]);

/** The peers of a system, by the hashes of their keys. */
export interface KnownPeers {
  readonly present: readonly string[];
  readonly expelled: readonly string[];
}

/** The keys with which a peer of a secured system authenticates. Every peer has the key of the authority. */
export interface PeerKeys extends Authorities {
  /** The private key of the peer, as PEM. */
  readonly key: string;
  /** The last known peers. They apply after a restart, until the records are read. */
  readonly peers?: KnownPeers;
}

/** The keys in a folder; undefined if its peer belongs to a system without TLS, or to none yet. */
export function readKeys(folder: string): Result<PeerKeys | undefined, string> {
  const file = join(folder, keyFileName);
  if (!existsSync(file)) return success(undefined);
  try {
    const keys = JSON.parse(readFileSync(file, 'utf8')) as PeerKeys;
    const texts = [keys.key, ...listOf(keys).flatMap(({ key, certificate }) => [key, certificate])];
    if (texts.every((text) => text.startsWith('-----BEGIN'))) return success(keys);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EACCES') return failure(`${file} cannot be read by this user: run this as the user of the peer`);
    if (code !== undefined) return failure(`${file} cannot be read (${code})`);
  }
  return failure(
    `${file} is damaged: remove it, run selfman invite on another peer, and here the line that it prints, with --data ${folder}`,
  );
}

/** Writes the keys atomically. Only the user of the peer may read them. */
export function writeKeys(folder: string, keys: PeerKeys): void {
  writePrivateFile(join(folder, keyFileName), `${JSON.stringify(keys, undefined, 2)}\n`);
  rmSync(join(folder, joinKeyFileName), { force: true });
}

/**
 * Returns the key with which a machine redeems an invitation. It is stored first, because a retry must use the same
 * key.
 */
export function joinKeyIn(folder: string): string {
  const file = join(folder, joinKeyFileName);
  if (!existsSync(file)) writePrivateFile(file, newKey());
  return readFileSync(file, 'utf8');
}
