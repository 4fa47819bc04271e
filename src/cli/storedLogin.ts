import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { publishFileSync } from '../disk/index.ts';
import type { PeerLogin } from '../httpApi/client/index.ts';

/** A login for commands on a machine without a peer of the system. */
export interface StoredLogin extends PeerLogin {
  /** HTTP addresses of peers. */
  readonly contacts: readonly string[];
}

function fileOfLogin(): string {
  const { XDG_CONFIG_HOME: config = join(homedir(), '.config') } = process.env;
  return join(config, 'selfman', 'login.json');
}

/** Writes a login to the user's settings, readable only by that user. Returns the path of the file. */
export function storeLogin(login: StoredLogin): string {
  const file = fileOfLogin();
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  publishFileSync(file, `${JSON.stringify(login, undefined, 2)}\n`, 0o600);
  return file;
}

export function readLogin(): StoredLogin | undefined {
  const file = fileOfLogin();
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as StoredLogin) : undefined;
}

/** Moves a contact of the login to the front, so that later commands do not wait for a dead one first. */
export function preferContact(address: string): void {
  const login = readLogin();
  if (login === undefined || login.contacts.indexOf(address) <= 0) return;

  storeLogin({ ...login, contacts: [address, ...login.contacts.filter((one) => one !== address)] });
}
