/** The number of random bytes in the password of a new user. */
export const passwordBytes = 24;

/** The logged-in user of a request, as `/whoami` shows it. Without passwords the name is empty and all is allowed. */
export interface LoginReport {
  readonly user: string;
  readonly isSecured: boolean;
  readonly mayWrite: boolean;
  readonly mayOperate: boolean;
  readonly mayAdminister: boolean;
  readonly hasAllKeys: boolean;
}

/** Returns the Redis command that creates or replaces a user. `keys`: patterns with commas between them. */
export function setUserCommand(name: string, password: string, keys: string, roleRules: readonly string[]): string[] {
  const patterns = keys.split(',').map((pattern) => `~${pattern}`);
  return ['ACL', 'SETUSER', name, 'reset', 'on', `>${password}`, '&*', ...patterns, ...roleRules];
}

/** Parses a line of `ACL LIST`, without the hashes of passwords. */
export function userInLine(line: string): { readonly name: string; readonly rules: readonly string[] } {
  const [, name = '', ...rules] = line.replaceAll(/ #\w{64}/g, '').split(' ');
  return { name, rules };
}
