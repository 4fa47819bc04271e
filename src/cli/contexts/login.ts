import { attempt, formatAddress, splitAddress } from '../../foundation/base/index.ts';
import { findAuthority, parseLogin } from '../../foundation/security/index.ts';
import { chosenContextName, isSystemNamed } from '../connection/chosenContext.ts';
import { fetchFirst, urlOf } from '../connection/httpClient.ts';
import { useLogin } from '../connection/peerLogin.ts';
import { isBehindSsh, localAddressOf, useSshRoutes } from '../connection/sshForwarding.ts';
import { currentContext, defaultContext, readLogin, type StoredLogin, storeLogin } from '../connection/storedLogin.ts';
import { Exit } from '../core/exit.ts';
import { secretLine } from '../core/prompt.ts';

/** Keeps a login on this machine, so that all commands work from here. */
export async function login(line: string | undefined): Promise<void> {
  const context = isSystemNamed() ? chosenContextName() : defaultContext;

  // After `machine add` the ports of the peers may be open only through SSH. A damaged login is just replaced.
  const ssh = attempt(() => readLogin(context))?.ssh ?? {};
  useSshRoutes(ssh);

  const given = await loginFrom(await secretLine(line, 'selfman user add'));
  const answering = splitAddress(given.contacts[0]!);
  const isBySsh = isBehindSsh(answering.host) && (await localAddressOf(answering).then(Boolean, () => false));
  const stored: StoredLogin = isBySsh ? { ...given, ssh } : given;
  const who = `${stored.isToken ? 'token' : 'user'} ${stored.user}`;
  useLogin(stored);

  const response = await fetchFirst(stored.contacts.map(urlOf), '/status');
  if (response === undefined) throw new Exit(3, `No peer answers at ${stored.contacts.join(' or ')}.`);
  if (response.status === 401) throw new Exit(1, `The system does not know ${who} with this password.`);

  const file = storeLogin(stored, context);
  const which = context === currentContext() ? 'on this machine' : `with --context ${context}`;
  console.log(`Commands ${which} use the system as ${who}. The login is in ${file}.`);
}

/** Turns a login line or a token into a login. `variable`: the one that has it. `http`: replaces its addresses. */
export async function loginFrom(line: string, variable?: string, http?: string): Promise<StoredLogin> {
  const parsed = parseLogin(line);
  if (!parsed.ok) throw new Exit(2, `${variable === undefined ? '' : `${variable}: `}${parsed.error}.`);

  const { authorityHash, contacts: own, ...credentials } = parsed.value;
  const contacts = http === undefined ? own : [addressIn(urlOf(http))];
  const { authority, contact } = await authorityOf(contacts, authorityHash);

  return { ...credentials, authority, contacts: [contact, ...contacts.filter((one) => one !== contact)] };
}

function addressIn(url: string): string {
  const { hostname, port, protocol } = new URL(url);
  return `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
}

/** The certificate of the system, from the first peer that answers. Nothing is sent to other systems. */
async function authorityOf(
  contacts: readonly string[],
  hash: Uint8Array,
): Promise<{ readonly authority: string; readonly contact: string }> {
  let foreign: string | undefined;

  for (const contact of contacts) {
    // Without SSH the port may still be open.
    const local = await localAddressOf(splitAddress(contact)).catch(() => splitAddress(contact));
    const found = await findAuthority(formatAddress(local), hash);
    if (found === 'foreign') foreign ??= contact;
    else if (typeof found === 'string') return { authority: found, contact };
  }

  // The address of a machine that has left may have been reassigned.
  if (foreign !== undefined)
    throw new Exit(1, `Another system answers at ${foreign}. Nothing was sent. Copy the line again.`);
  throw new Exit(3, `No peer answers at ${contacts.join(' or ')}.`);
}
