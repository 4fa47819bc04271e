import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt, failure, type Result, success } from '../../base/index.ts';
import { writePrivateFile } from '../privateFile.ts';

export const peerKeyFileName = 'peer-key.json';

/** A peer that runs the code of applications. */
export interface AppHost {
  /** The id of the peer. */
  readonly peer: string;
  /** Its peer port. */
  readonly peerAddress: string;
  /** Its data folder, which has the key. */
  readonly folder: string;
  /** The IP addresses from which connections of its machine can come. */
  readonly addresses: readonly string[];
}

/** The key of a system without TLS, and the machines that may not ask for it. The folder of each peer has a copy. */
export interface PeerKeyRecord {
  readonly key: string;
  readonly hosts: readonly AppHost[];
}

/** Returns undefined if the folder has no key. */
export function readPeerKey(folder: string): Result<PeerKeyRecord | undefined, string> {
  const file = join(folder, peerKeyFileName);

  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return success(undefined);
    return failure(`${file} cannot be read (${code}): give it to the user of the peer`);
  }

  const record: Partial<PeerKeyRecord> | undefined = attempt(() => JSON.parse(text));
  if (isPeerKey(record?.key) && Array.isArray(record.hosts)) return success({ key: record.key, hosts: record.hosts });
  return failure(`${file} is damaged: replace it by the file of another peer, or remove it`);
}

/** Throws if the disk fails. */
export function writePeerKey(folder: string, record: PeerKeyRecord): void {
  writePrivateFile(join(folder, peerKeyFileName), `${JSON.stringify(record, undefined, 2)}\n`);
}

export function isPeerKey(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);
}
