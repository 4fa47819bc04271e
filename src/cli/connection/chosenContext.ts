/** The system to which the running command goes, unless it finds peers on this machine. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Exit } from '../core/exit.ts';
import { contextNames, currentContext, readLogin, type StoredLogin, storeLogin } from './storedLogin.ts';

/** The file by which a project names its context. It holds for the folders below it too. */
export const projectContextFile = '.selfman-context';

/** `source` completes "named by". */
export interface NamedContext {
  readonly name: string;
  readonly source: string;
}

type Choice =
  | { readonly kind: 'current' }
  | ({ readonly kind: 'named' } & NamedContext)
  | { readonly kind: 'token'; readonly login: StoredLogin };

let choice: Choice = { kind: 'current' };

export function chooseContext(context: NamedContext): void {
  choice = { kind: 'named', ...context };
}

/** The login is not stored. */
export function chooseToken(login: StoredLogin): void {
  choice = { kind: 'token', login };
}

/** Whether the command names its system. Then it ignores the peers on this machine. */
export function isSystemNamed(): boolean {
  return choice.kind !== 'current';
}

export function chosenContextName(): string {
  return choice.kind === 'named' ? choice.name : currentContext();
}

/** Undefined if this machine has no login. Exits if a named one is missing, because another system would be wrong. */
export function chosenLogin(): StoredLogin | undefined {
  if (choice.kind === 'token') return choice.login;

  const login = readLogin(chosenContextName());
  if (login !== undefined || choice.kind === 'current') return login;

  const known = contextNames().join(', ') || 'none';
  throw new Exit(
    2,
    `${choice.source} names the context ${choice.name}, but this machine has ${known}. Add it with: selfman login --context ${choice.name}`,
  );
}

/** Moves a contact of the login to the front, so that later commands do not wait for a dead one first. */
export function preferContact(address: string): void {
  const login = choice.kind === 'token' ? undefined : chosenLogin();
  if (login === undefined || login.contacts.indexOf(address) <= 0) return;

  const contacts = [address, ...login.contacts.filter((one) => one !== address)];
  storeLogin({ ...login, contacts }, chosenContextName());
}

/** Returns the context that the project in a folder, or around it, names. */
export function contextOfProject(folder: string): NamedContext | undefined {
  const path = resolve(folder);
  const file = join(path, projectContextFile);
  if (existsSync(file)) return { name: readFileSync(file, 'utf8').trim(), source: file };

  return dirname(path) === path ? undefined : contextOfProject(dirname(path));
}
