import type { Key } from '../../../foundation/base/index.ts';

/** A user of the system, as it is stored. The same user logs in to Redis, HTTP and the command line. */
export interface User {
  readonly name: string;
  readonly isOn: boolean;
  /** Any password works. */
  readonly isOpen: boolean;
  /** The SHA-256 of each password, in hex. */
  readonly passwords: readonly string[];
  /** The allowed commands, as Redis ACL rules that apply from left to right: `+@read`, `-keys`, `+client|setname`. */
  readonly commands: readonly string[];
  /** Patterns of the keys that it may use. */
  readonly keys: readonly Key[];
  /** Patterns of the channels that it may use. */
  readonly channels: readonly string[];
  /** A Redis rule about RESTORE. It is only shown, because that command is not supported. */
  readonly payload?: string;
}

/** A new user may do nothing. */
export function newUser(name: string): User {
  return { name, isOn: false, isOpen: false, passwords: [], commands: [], keys: [], channels: [] };
}

/** Predefined sets of permissions. Each role includes those before it. */
export const roles = ['read', 'write', 'operate', 'admin'] as const;
export type Role = (typeof roles)[number];

/** The rules for all roles: a user may identify itself and monitor the system. */
const always = ['-@dangerous', '+info', '+time', '+acl|whoami'];
const reading = ['+@connection', '+@read', '+@transaction', '+@pubsub', '+eval_ro', '+evalsha_ro'];
const writing = [...reading, '+@write', '+@blocking', '+@scripting'];

export const rulesOfRole: Readonly<Record<Role, readonly string[]>> = {
  read: [...reading, '-publish', '-spublish', ...always],
  write: [...writing, ...always],
  operate: [...writing, '+@dangerous', '-@admin', '+info', '+time', '+acl|whoami'],
  admin: ['+@all'],
};

/** Returns the role of a user that is turned on, from its rules in `ACL LIST`; undefined if it has other commands. */
export function roleOfRules(rules: readonly string[]): Role | undefined {
  const commands = rules.filter((rule) => /^[+-]/.test(rule) && rule !== '-@all').join(' ');

  return rules.includes('on') ? roles.find((role) => rulesOfRole[role].join(' ') === commands) : undefined;
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    users: User;
  }
}
