import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { recoveryFormat } from '../../apps/hosting/service/index.ts';
import { attempt } from '../../foundation/base/index.ts';
import { addressForms, locationOf, type RepositoryAccess } from '../../management/backup/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson } from '../core/format.ts';
import { makeOutputPrivate } from '../core/privateOutput.ts';
import { recoveryFileBytesMax } from './limits.ts';

export interface RecoveryFile extends RepositoryAccess {
  /** The id of the system that printed it. */
  readonly system: string;
}

export async function printRecoveryFile(flags: PeerFlags): Promise<void> {
  const { systemId } = await fetchJson<StatusReport>('/status', flags);
  const response = await fetchText('/backups/key?save', flags, 'POST', undefined, deployKeyIn(flags.data));
  const { address, password } = (await response.json()) as RepositoryAccess;

  makeOutputPrivate();
  printJson({ format: recoveryFormat, system: systemId, address, password });
  console.error(
    'The recovery file decrypts all backups, including secrets. Store it outside your servers, for example in a password manager.',
  );
}

/** `from` replaces its address. */
export async function readRecoveryFile(path: string, from: string | undefined): Promise<RecoveryFile> {
  // The address has a secret, and every user can list the arguments of processes.
  if (from !== undefined) process.title = 'selfman backups';
  if (from !== undefined && locationOf(from) === undefined)
    throw new Exit(2, `Invalid option --from. Use ${addressForms}.`);

  const bytes = await buffer(createReadStream(path, { end: recoveryFileBytesMax })).catch((error) => {
    throw new Exit(
      2,
      error.code === 'ENOENT' ? `There is no file ${path}.` : `${path} cannot be read: ${error.message}.`,
    );
  });

  const file = parseRecoveryFile(bytes);
  if (file === undefined)
    throw new Exit(2, `${path} is no complete recovery file. Use what selfman backups key has printed.`);
  return { ...file, address: from ?? file.address };
}

/** Accepts a file that has passed through a note, a word processor or PowerShell. */
export function parseRecoveryFile(bytes: Buffer): RecoveryFile | undefined {
  const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8';
  const text = new TextDecoder(encoding)
    .decode(bytes)
    .replace(/[\u201c-\u201f]/g, '"')
    .replaceAll('\u00a0', ' ');

  const json = text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1);
  const { system, address, password, ...rest } = attempt(() => JSON.parse(json)) ?? {};
  const isComplete = [system, address, password].every((value) => typeof value === 'string');
  if (rest.format !== recoveryFormat || !isComplete || !/^[0-9a-f]+$/.test(password)) return undefined;

  return locationOf(address) && { system, address, password };
}
