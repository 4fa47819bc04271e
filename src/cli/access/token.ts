import { formatAddress, isReachedByIpv4, splitAddress } from '../../foundation/base/index.ts';
import { textOfLogin } from '../../foundation/security/index.ts';
import type { NewToken, StatusReport, TokenReport } from '../../management/httpApi/index.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { authorityHash } from '../connection/peerLogin.ts';
import { tokenVariable } from '../contexts/contextOption.ts';
import { durationMsOf } from '../core/duration.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table, timeText } from '../core/format.ts';
import { contactsIn } from './user.ts';

interface CreateFlags extends PeerFlags {
  readonly app: string;
  readonly expires: string;
  readonly address?: string;
}

const tlsPort = 443;
const addressPattern = /^([\w.-]+|\[[\da-f:]+\])(:\d{1,5})?$/i;

/** Prints a new token. Standard output has that line alone. */
export async function createToken(name: string, flags: CreateFlags): Promise<void> {
  const seconds = Math.ceil(durationMsOf(flags.expires, '--expires') / 1_000);
  const given = flags.address?.split(',').map(contactOf);
  const status = await fetchJson<StatusReport>('/status', flags);

  const query = new URLSearchParams({ apps: flags.app, seconds: String(seconds) });
  const response = await fetchText(`${pathOf(name)}?${query}`, flags, 'POST');
  const { apps, expiresMs, secret, isPublic, hosts } = (await response.json()) as NewToken;

  const own = contactsIn(status);
  const atIngress = (hosts ?? own.map(hostOf)).map((host) => formatAddress({ host, port: tlsPort }));
  const contacts = given ?? (isPublic ? atIngress : own);

  console.error(`The token ${name} can deploy, change and enter ${apps.join(', ')} until ${timeText(expiresMs)}.`);
  const hint = isPublic || given ? '' : ' To use port 443 instead, first set commands: public in the policy.';
  console.error(`It needs ${contacts.join(' or ')}.${hint}`);
  if (!contacts.map(hostOf).some(isReachedByIpv4)) console.error(unreachableWarning(name, isPublic));
  console.error(`It is shown once. Give it to CI as the secret variable ${tokenVariable}:`);
  console.log(textOfLogin({ authorityHash: authorityHash(), user: name, password: secret, isToken: true, contacts }));
}

export async function listTokens({ json, ...flags }: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const tokens = await fetchJson<readonly TokenReport[]>('/tokens', flags);
  if (json) return printJson(tokens);
  if (tokens.length === 0) return console.log('There are no tokens. selfman token create makes one.');

  const rows = tokens.map(({ name, apps, expiresMs }) => [
    name,
    apps.join(', '),
    `${timeText(expiresMs)}${expiresMs <= Date.now() ? ' (expired)' : ''}`,
  ]);
  console.log(table(['token', 'applications', 'expires'], rows));
}

export async function revokeToken(name: string, flags: PeerFlags): Promise<void> {
  const response = await fetchText(pathOf(name), flags, 'DELETE');
  console.log((await response.text()).trim());
}

function unreachableWarning(name: string, isPublic: boolean): string {
  const policy = isPublic ? '' : 'set commands: public in the policy, ';
  const remedy = `${policy}run selfman token revoke ${name}, and create it again with --address HOST, the name or public IPv4 address of a server`;

  return `Warning: hosted CI runners reach only public IPv4 addresses, and the token has none. For such a runner, ${remedy}.`;
}

function hostOf(address: string): string {
  return splitAddress(address).host;
}

function pathOf(name: string): string {
  return `/tokens/${encodeURIComponent(name)}`;
}

function contactOf(address: string): string {
  const [, host, port = `:${tlsPort}`] = addressPattern.exec(address) ?? [];
  if (host === undefined) throw new Exit(2, `Invalid --address ${address}. Use HOST or HOST:PORT. No token was made.`);

  return host + port;
}
