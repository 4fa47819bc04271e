import { Protection } from '../../../management/autopilot/index.ts';
import type { AuditEvent } from './auditEvent.ts';
import { LoginDelays } from './loginDelays.ts';
import { type IdSigner, unsigned } from './operationId.ts';
import { Rights } from './rights.ts';
import { newUser, type User } from './user.ts';

/** The user of clients that have not named another one. */
export const defaultUser = 'default';

/**
 * This peer's copy of the users. Their records are in the store, and the copy stays in force while those cannot be
 * read. The peers' own user has no record and cannot be changed.
 */
export class UserDirectory {
  readonly hash: (password: string) => string;
  /** The defences of this peer's ports against password guessing and against users that crowd out others. */
  readonly protection = new Protection();
  readonly loginDelays = new LoginDelays(this.protection);
  readonly signer: IdSigner;
  #own: User;
  readonly #rights = new Map<string, Rights>();
  readonly #followers = new Set<() => void>();
  #witness: (event: AuditEvent) => void = () => undefined;

  /** `hash`: SHA-256 in hex. `own`: the user with which peers, and commands on their machines, log in. */
  constructor(hash: (password: string) => string, own: User, signer = unsigned) {
    this.hash = hash;
    this.signer = signer;
    this.#own = own;
    this.replaceAll([]);
  }

  /** All users that have a record, and the default one, by name. */
  get users(): readonly User[] {
    const users = [...this.#rights.values()].map(({ user }) => user).filter(({ name }) => name !== this.#own.name);
    return users.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  isOwn(name: string): boolean {
    return name === this.#own.name;
  }

  /** Returns the rights of a user. The object is replaced after each change. */
  rightsOf(name: string): Rights | undefined {
    return this.#rights.get(name);
  }

  /** Whether the password is valid for the user. An open user accepts any password. */
  accepts(name: string, password: string): boolean {
    const user = this.#rights.get(name)?.user;
    if (user?.isOn !== true) return false;
    const given = this.hash(password);
    return user.isOpen || user.passwords.some((hash) => isSame(hash, given));
  }

  /** Updates a user after its record was read or written. Undefined removes it. */
  learn(name: string, user: User | undefined): void {
    if (this.isOwn(name)) return;
    if (user !== undefined || name === defaultUser) this.#put(user ?? newUser(name));
    else this.#rights.delete(name);
    for (const told of this.#followers) told();
  }

  /** Replaces all users after their records were read. */
  replaceAll(users: readonly User[]): void {
    const names = new Set(users.map(({ name }) => name));
    for (const name of this.#rights.keys()) if (!names.has(name)) this.#rights.delete(name);
    for (const user of [newUser(defaultUser), ...users, this.#own]) this.#put(user);
    for (const told of this.#followers) told();
  }

  /** Updates the hashes of the peers' passwords after the membership has changed. */
  learnOwn(passwords: readonly string[]): void {
    this.#own = { ...this.#own, passwords };
    this.#put(this.#own);
    for (const told of this.#followers) told();
  }

  /** Whether a client logged in as the peers' own user, with the password of a machine that has been removed since. */
  isOfRemovedPeer(name: string, passwordHash: string): boolean {
    return this.isOwn(name) && !this.#own.passwords.includes(passwordHash);
  }

  /** Reports an event to the audit trail. Unknown user names are omitted: they may be passwords. */
  report(event: AuditEvent): void {
    this.#witness({ ...event, user: this.#rights.has(event.user) ? event.user : '' });
  }

  /** Passes all reported events to `witness`. */
  watch(witness: (event: AuditEvent) => void): void {
    this.#witness = witness;
  }

  /** Calls back after each change. */
  follow(told: () => void): void {
    this.#followers.add(told);
  }

  #put(user: User): void {
    const known = this.#rights.get(user.name)?.user;
    if (JSON.stringify(known) !== JSON.stringify(user)) this.#rights.set(user.name, new Rights(user));
  }
}

/** Compares in constant time. */
function isSame(a: string, b: string): boolean {
  let difference = a.length ^ b.length;
  for (let i = 0; i < a.length; i++) difference |= a.charCodeAt(i) ^ b.charCodeAt(i);
  return difference === 0;
}
