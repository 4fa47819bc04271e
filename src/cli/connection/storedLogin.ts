/** The logins of this machine. Each has the name of a context. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { attempt } from '../../foundation/base/index.ts';
import { publishFileSync } from '../../foundation/disk/index.ts';
import type { PeerLogin } from '../../management/httpApi/client/index.ts';
import { Exit } from '../core/exit.ts';
import type { SshRoute } from './sshForwarding.ts';

/** A login for commands on a machine without a peer of the system. */
export interface StoredLogin extends PeerLogin {
  /** HTTP addresses of peers. */
  readonly contacts: readonly string[];
  /** The machines whose ports are reached through SSH, by the hosts at which their peers listen. */
  readonly ssh?: Readonly<Record<string, SshRoute>>;
}

/** The context of a login without a name. */
export const defaultContext = 'default';

const namePattern = /^[a-z0-9][\w.-]{0,63}$/i;

function settingsPath(name: string): string {
  const { XDG_CONFIG_HOME: config = join(homedir(), '.config') } = process.env;
  return join(config, 'selfman', name);
}

/** Earlier versions know only the file of the default context. */
function fileOf(context: string): string {
  if (!namePattern.test(context))
    throw new Exit(
      2,
      `Invalid context: ${JSON.stringify(context.slice(0, 80))}. Use letters, digits, dots and dashes.`,
    );

  return settingsPath(context === defaultContext ? 'login.json' : `contexts/${context}.json`);
}

function writeSetting(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  publishFileSync(file, `${text}\n`, 0o600);
}

/** Writes a login that only this user can read, and returns the path of its file. The first one becomes current. */
export function storeLogin(login: StoredLogin, context: string): string {
  const file = fileOf(context);
  const isFirst = contextNames().length === 0;

  writeSetting(file, JSON.stringify(login, undefined, 2));
  if (isFirst) setCurrentContext(context);
  return file;
}

export function readLogin(context: string): StoredLogin | undefined {
  const file = fileOf(context);
  if (!existsSync(file)) return undefined;

  const login = attempt(() => JSON.parse(readFileSync(file, 'utf8')) as StoredLogin);
  if (!Array.isArray(login?.contacts))
    throw new Exit(1, `${file} cannot be read as a login. Run selfman login --context ${context} again.`);

  return login;
}

/** Its name stays current, so that no command goes to another system by surprise. */
export function removeLogin(context: string): void {
  rmSync(fileOf(context));
}

export function contextNames(): readonly string[] {
  const files = attempt(() => readdirSync(settingsPath('contexts'))) ?? [];
  const names = files.flatMap((file) => /^(.+)\.json$/.exec(file)?.[1] ?? []).filter((name) => namePattern.test(name));

  return [...new Set([defaultContext, ...names.sort()])].filter((name) => existsSync(fileOf(name)));
}

/** The context of commands that name none. */
export function currentContext(): string {
  return attempt(() => readFileSync(settingsPath('context'), 'utf8').trim()) || defaultContext;
}

export function setCurrentContext(context: string): void {
  writeSetting(settingsPath('context'), context);
}
