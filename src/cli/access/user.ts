import { randomBytes } from 'node:crypto';
import { textOfLogin } from '../../foundation/security/index.ts';
import { passwordBytes, type StatusReport, setUserCommand, userInLine } from '../../management/httpApi/index.ts';
import { type Role, roles, rulesOfRole } from '../../redis/gateway/index.ts';
import { type RedisReply, stringIn } from '../../redis/resp/index.ts';
import { dataWords, fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { authorityHash } from '../connection/peerLogin.ts';
import { Exit } from '../core/exit.ts';
import { printJson } from '../core/format.ts';
import { contactsMax } from '../core/limits.ts';
import { redisAddresses } from '../transfer/redisAddresses.ts';
import { RedisConnection, type Words } from '../transfer/redisConnection.ts';

interface AddFlags extends PeerFlags {
  readonly role: string;
  readonly keys?: string;
}

const roleRights: Readonly<Record<Role, string>> = {
  read: 'read',
  write: 'read and write',
  operate: 'read and write, and operate the system with,',
  admin: 'do everything with',
};

/** Makes a user with a new password, which is shown once. A user that exists gets another password and these rights. */
export async function addUser(name: string, flags: AddFlags): Promise<void> {
  const role = roles.find((one) => one === flags.role);
  if (role === undefined) throw new Exit(2, `There is no role ${flags.role}. Choose from ${roles.join(', ')}.`);

  const password = randomBytes(passwordBytes).toString('base64url');
  const command = setUserCommand(name, password, flags.keys ?? '*', rulesOfRole[role]);
  const report = await fetchJson<StatusReport>('/status', flags);
  // Own rules may allow a user to add others without listing them.
  const existing = await usersOf(report, flags).catch(() => []);
  const [address] = await sendCommand(report, flags, command);
  if (existing.some((user) => user.name === name))
    console.error(`User ${name} existed already. Its former password and rights are replaced.`);

  const which = flags.keys === undefined ? 'all keys' : `the keys ${flags.keys.replaceAll(',', ', ')}`;
  console.log(`User ${name} can ${roleRights[role]} ${which}. The password is shown once:`);
  console.log(`rediss://${name}:${password}@${announcedAddress(report, address)}`);
  console.log(`Clients also need the certificate of the system: selfman ca${dataWords(flags)} > selfman-ca.pem`);
  console.log(`For commands from another machine: selfman login ${loginLine(name, password, report)}`);
}

export async function removeUser(name: string, flags: PeerFlags): Promise<void> {
  const report = await fetchJson<StatusReport>('/status', flags);
  const [, reply] = await sendCommand(report, flags, ['ACL', 'DELUSER', name]);
  if (reply.kind === 'integer' && reply.text === '0') throw new Exit(1, `There is no user ${name}.`);
  console.log(`User ${name} is removed, and its clients are disconnected.`);
}

/** Prints each user with its rules, as Redis writes them, but without hashes of passwords. */
export async function listUsers(flags: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const users = await usersOf(await fetchJson<StatusReport>('/status', flags), flags);
  if (flags.json) printJson(users);
  else for (const { name, rules } of users) console.log([name, ...rules].join(' '));
}

async function usersOf(report: StatusReport, flags: PeerFlags): Promise<ReturnType<typeof userInLine>[]> {
  const [, reply] = await sendCommand(report, flags, ['ACL', 'LIST']);
  const lines = reply.kind === 'list' ? reply.items.flatMap((one) => stringIn(one) ?? []) : [];

  return lines.map(userInLine);
}

/** Sends a command to a peer as this machine's user. Returns the address too. */
async function sendCommand(
  report: StatusReport,
  flags: PeerFlags,
  words: Words,
): Promise<readonly [address: string, reply: RedisReply]> {
  const [address] = await redisAddresses(report, flags);
  const peer = new RedisConnection([address!]);
  try {
    const [reply] = await peer.ask([words]);
    if (reply?.kind === 'error') throw new Exit(1, `${reply.text.replace(/^(ERR|NOPERM|NOAUTH) /, '')}.`);
    return [address!, reply!];
  } finally {
    peer.close();
  }
}

/** The Redis address for clients. Behind NAT the command has used another one, which only works on this machine. */
export function announcedAddress({ self, peers }: Pick<StatusReport, 'self' | 'peers'>, used: string): string {
  return peers.some(({ redis }) => redis === used) ? used : self.redis;
}

/** Returns the login text that `selfman login` accepts. */
function loginLine(user: string, password: string, report: StatusReport): string {
  return textOfLogin({ authorityHash: authorityHash(), user, password, contacts: contactsIn(report) });
}

/** Returns the HTTP addresses for a login: that of the reporting peer first. */
export function contactsIn({ peers, self }: StatusReport): readonly string[] {
  const others = peers.filter(({ status, http }) => status === 'alive' && http !== '' && http !== self.http);
  return [self.http, ...others.map(({ http }) => http)].slice(0, contactsMax);
}
