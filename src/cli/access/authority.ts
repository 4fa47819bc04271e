import { setTimeout as pause } from 'node:timers/promises';
import { type Authorities, createAuthority, readKeys, textOfAuthorities } from '../../foundation/security/index.ts';
import type { RotationReport } from '../../management/httpApi/index.ts';
import { dataWords, fetchJson, fetchText, type PeerFlags, presentPeers } from '../connection/httpClient.ts';
import { readAuthorityFile } from '../core/authorityFile.ts';
import { Exit } from '../core/exit.ts';
import { statusPollMs, wholeMsMax } from '../core/limits.ts';
import { makeOutputPrivate } from '../core/privateOutput.ts';

interface AuthorityFlags {
  readonly data: string;
  readonly new?: boolean;
  readonly withKey?: boolean;
}

/** Prints the certificate by which clients know the peers of the system, or a key for a new one. */
export function authority({ data, new: isNew, withKey }: AuthorityFlags): void {
  if (isNew) {
    const made = createAuthority(Date.now());
    if (!made.ok) throw new Exit(1, `No key was made: ${made.error}.`);
    return printKeys({ authority: made.value });
  }
  for (const { folder } of presentPeers(data)) {
    const keys = readKeys(folder);
    if (!keys.ok) throw new Exit(1, `${keys.error}.`);
    if (keys.value === undefined) continue;
    return withKey ? printKeys(keys.value) : void process.stdout.write(keys.value.authority.certificate);
  }
  throw new Exit(
    1,
    `Found no peer of a system with TLS in ${data}. Run this on a machine of the system, with the folder of its peer as --data.`,
  );
}

/** Earlier keys follow the current one: they open the secrets in older backups. */
function printKeys(authorities: Authorities): void {
  makeOutputPrivate();
  process.stdout.write(textOfAuthorities(authorities));
}

/** Replaces the key of the system, and waits until all running peers use the new one. */
export async function rotate(flags: PeerFlags & { readonly ca?: string }): Promise<void> {
  const given = flags.ca === undefined ? '' : readAuthorityFile(flags.ca);
  if (flags.ca !== undefined && given.trim() === '')
    throw new Exit(2, `${flags.ca} is empty. Use what selfman ca --new prints.`);

  console.error((await (await fetchText('/authority', flags, 'POST', Buffer.from(given))).text()).trim());
  await untilRotated(flags);

  const where = dataWords(flags);
  console.log(
    'All running peers use the new key, and all secrets are sealed with it. Peers that are down get it when they return.',
  );
  console.log(`Give clients the new certificate, then take the old one from them: selfman ca${where} > selfman-ca.pem`);
  console.log(`Save the new key apart from the backups: selfman ca --with-key${where} > saved.pem`);
}

async function untilRotated(flags: PeerFlags): Promise<void> {
  const endMs = performance.now() + wholeMsMax;
  for (let told = ''; performance.now() < endMs; await pause(statusPollMs)) {
    const report = await fetchJson<RotationReport>('/authority', flags).catch((error: unknown) => {
      if (error instanceof Exit && error.code === 3) return error.message;
      throw error;
    });

    if (typeof report !== 'string' && report.isDone) return;

    const reason = typeof report === 'string' ? report : reasonOf(report);
    if (reason !== told) console.error(`Waiting: ${reason}`);
    told = reason;
  }
  throw new Exit(
    1,
    `The key is not replaced everywhere after ${wholeMsMax / 60_000} minutes. The peers continue by themselves.`,
  );
}

function reasonOf({ waitingFor }: RotationReport): string {
  return waitingFor.length > 0
    ? `the key has not reached ${waitingFor.join(', ')} yet.`
    : 'the secrets are being sealed again.';
}
