import type { Key } from '../../base/index.ts';

/** A user of the system, as its records have it. The same one logs in to Redis, HTTP and the command line. */
export interface User {
  readonly name: string;
  readonly isOn: boolean;
  /** Any password works. */
  readonly isOpen: boolean;
  /** The SHA-256 of each password, in hex. */
  readonly passwords: readonly string[];
  /** What it may run, as rules of Redis that apply from left to right: `+@read`, `-keys`, `+client|setname`. */
  readonly commands: readonly string[];
  /** Patterns of the keys that it may use. */
  readonly keys: readonly Key[];
  /** Patterns of channels. They are kept, and there are no channels yet. */
  readonly channels: readonly string[];
  /** A rule of Redis about RESTORE, which is only shown: there is no such command here. */
  readonly payload?: string;
}

/** A new user may do nothing. */
export function newUser(name: string): User {
  return { name, isOn: false, isOpen: false, passwords: [], commands: [], keys: [], channels: [] };
}

/** What a user is for, in a word. Each role may do all that those before it may. */
export const roles = ['read', 'write', 'operate', 'admin'] as const;
export type Role = (typeof roles)[number];

/** What every user may do: say who it is, and watch the system. */
const always = ['-@dangerous', '+info', '+time', '+acl|whoami'];
const reading = ['+@connection', '+@read', '+@transaction'];
const writing = [...reading, '+@write', '+@blocking'];

/** The rules of a role. */
export const rulesOfRole: Readonly<Record<Role, readonly string[]>> = {
  read: [...reading, ...always],
  write: [...writing, ...always],
  operate: [...writing, '+@dangerous', '-@admin', '+info', '+time', '+acl|whoami'],
  admin: ['+@all'],
};

declare module '../../records/index.ts' {
  interface RecordValues {
    users: User;
  }
}
