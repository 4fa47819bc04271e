import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { categories } from './commandCategories.ts';
import { newUser, type User } from './user.ts';

/** The context for applying rules: the known commands, and the hash function for passwords. */
interface RuleContext {
  readonly table: ReadonlyMap<string, CommandEntry>;
  hash(password: string): string;
}

const unknownCommand = 'Unknown command or category name in ACL';
const syntax = 'Syntax error';

/**
 * Applies the rules of ACL SETUSER from left to right. An invalid rule gives the error text of Redis, and nothing
 * changes.
 */
export function withRules(user: User, rules: readonly string[], context: RuleContext): Result<User, string> {
  let changed = user;
  for (const rule of rules) {
    const next = withRule(changed, rule, context);
    if (typeof next === 'string') return failure(`ERR Error in ACL SETUSER modifier '${rule}': ${next}`);
    changed = next;
  }
  return success(changed);
}

function withRule(user: User, rule: string, context: RuleContext): User | string {
  const sign = rule.charAt(0);
  const rest = rule.slice(1);
  switch (sign) {
    case '>':
      return withPassword(user, context.hash(rest));
    case '<':
      return withoutPassword(user, context.hash(rest));
    case '#':
      return isHash(rest)
        ? withPassword(user, rest)
        : 'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters';
    case '!':
      return isHash(rest)
        ? withoutPassword(user, rest)
        : 'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters';
    case '~':
      return { ...user, keys: added(user.keys, rest) };
    case '&':
      return { ...user, channels: added(user.channels, rest) };
    case '+':
    case '-':
      return isKnown(rest.toLowerCase(), context.table)
        ? { ...user, commands: withCommand(user.commands, `${sign}${rest.toLowerCase()}`) }
        : unknownCommand;
    default:
      return withWord(user, rule.toLowerCase());
  }
}

function withWord(user: User, word: string): User | string {
  switch (word) {
    case 'on':
      return { ...user, isOn: true };
    case 'off':
      return { ...user, isOn: false };
    case 'nopass':
      return { ...user, isOpen: true, passwords: [] };
    case 'resetpass':
      return { ...user, isOpen: false, passwords: [] };
    case 'allkeys':
      return { ...user, keys: ['*'] };
    case 'resetkeys':
      return { ...user, keys: [] };
    case 'allchannels':
      return { ...user, channels: ['*'] };
    case 'resetchannels':
      return { ...user, channels: [] };
    case 'allcommands':
      return { ...user, commands: ['+@all'] };
    case 'nocommands':
      return { ...user, commands: [] };
    case 'sanitize-payload':
    case 'skip-sanitize-payload':
      return { ...user, payload: word };
    case 'reset':
      return { ...newUser(user.name), payload: 'sanitize-payload' };
    default:
      return syntax;
  }
}

function withPassword(user: User, hash: string): User {
  return { ...user, isOpen: false, passwords: added(user.passwords, hash) };
}

function withoutPassword(user: User, hash: string): User | string {
  if (!user.passwords.includes(hash)) return 'The password you are trying to remove from the user does not exist';
  return { ...user, passwords: user.passwords.filter((one) => one !== hash) };
}

/** A rule replaces earlier rules for the same command or category. A rule for all commands replaces all rules. */
function withCommand(commands: readonly string[], rule: string): readonly string[] {
  if (rule === '-@all') return [];
  if (rule === '+@all') return [rule];
  return [...commands.filter((one) => one.slice(1) !== rule.slice(1)), rule];
}

function isKnown(name: string, table: ReadonlyMap<string, CommandEntry>): boolean {
  if (name.startsWith('@')) return name === '@all' || categories.includes(name.slice(1));
  return table.has(name.split('|')[0]!);
}

function isHash(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

function added<T>(list: readonly T[], one: T): readonly T[] {
  return list.includes(one) ? list : [...list, one];
}
