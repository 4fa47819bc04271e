import { findAuthority, parseLogin } from '../../security/index.ts';
import { Exit } from '../exit.ts';
import { fetchFirst, urlOf } from '../httpClient.ts';
import { useLogin } from '../peerLogin.ts';
import { storeLogin } from '../storedLogin.ts';
import { secretLine } from './prompt.ts';

/** Keeps a login on this machine, so that all commands work from here. */
export async function login(line: string | undefined): Promise<void> {
  const parsed = parseLogin(await secretLine(line, 'selfman user add'));
  if (!parsed.ok) throw new Exit(2, `${parsed.error}.`);

  const { user, password, contacts, authorityHash } = parsed.value;
  const stored = { user, password, contacts, authority: await authorityOf(contacts, authorityHash) };
  useLogin(stored);

  const response = await fetchFirst(contacts.map(urlOf), '/status');
  if (response?.status === 401) throw new Exit(1, `The system does not know user ${user} with this password.`);
  console.log(`Commands on this machine use the system as user ${user}. The login is in ${storeLogin(stored)}.`);
}

/** The certificate of the system, from the first peer that answers. Nothing is sent to other systems. */
async function authorityOf(contacts: readonly string[], hash: Uint8Array): Promise<string> {
  for (const contact of contacts) {
    const found = await findAuthority(contact, hash);
    if (found === 'foreign')
      throw new Exit(1, `Another system answers at ${contact}. Nothing was sent. Copy the line again.`);
    if (typeof found === 'string') return found;
  }
  throw new Exit(3, `No peer answers at ${contacts.join(' or ')}.`);
}
