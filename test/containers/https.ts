import { shellWord } from '../../src/foundation/base/index.ts';
import type { Machine } from '../testBed/machine.ts';
import type { TestBed } from '../testBed/testBed.ts';

/** Gives the system a certificate for a name, and lets the clients trust it. */
export async function certify({ clients, first }: TestBed, name: string): Promise<void> {
  const subject = `-subj /CN=${name} -addext subjectAltName=DNS:${name}`;
  await clients.run(
    `openssl req -x509 -newkey rsa:2048 -nodes -days 90 ${subject} -keyout ${name}.key -out ${name}.pem`,
  );

  await first.selfman(`certificate set ${name} --cert ${clients.home}/${name}.pem --key ${clients.home}/${name}.key`);
}

/** Sends a request as if DNS named that machine. `words`: for curl. Throws unless it succeeds. */
export function visit({ clients, host }: Machine, url: string, ...words: string[]): Promise<string> {
  const options = `-sS --fail-with-body --globoff --max-time 20 --connect-to ::${host}: --cacert ${new URL(url).hostname}.pem`;

  return clients.run(`curl ${options} ${[...words, url].map(shellWord).join(' ')}`);
}

/** Returns the words with which curl sends a form. */
export function form(fields: Record<string, string>): readonly string[] {
  return ['--data', String(new URLSearchParams(fields))];
}
