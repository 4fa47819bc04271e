import type { AuditProblem } from '../../../management/httpApi/index.ts';
import type { CommandEntry } from '../commandEntry.ts';
import type { Request } from '../protocol/request.ts';
import { ruleNameOf } from './commandCategories.ts';

/** An entry of the audit trail. It contains no password, key or value. */
export interface AuditEvent {
  readonly user: string;
  /** The address of the client's machine. */
  readonly host: string;
  readonly what: string;
  /** Completes "User ann asked to". */
  readonly action?: string | undefined;
  readonly problem?: AuditProblem | undefined;
  /** Events of these kinds can come in masses, so their repetitions are only counted. */
  readonly kind?: 'failedLogin' | 'connection' | undefined;
}

/** The commands that change the system, or change or show much of its data at once, with their actions. */
const actions = new Map([
  ['acl|setuser', 'add or change the user'],
  ['acl|deluser', 'remove the user'],
  ['config|set', 'change a setting of the Redis port'],
  ['config|rewrite', 'save the settings of the Redis port'],
  ['config|resetstat', 'reset the statistics of the Redis port'],
  ['client|kill', 'disconnect Redis clients'],
  ['monitor', 'watch all Redis commands'],
  ['flushall', 'delete the keys of all databases'],
  ['flushdb', 'delete the keys of one database'],
  ['shutdown', 'shut the Redis server down'],
  ['debug', 'run a debugging command of Redis'],
]);

/** Returns the texts that the audit trail records for a command; undefined for most commands. */
export function auditTextsOf(
  entry: CommandEntry,
  part: string,
  request: Request,
): Pick<AuditEvent, 'what' | 'action'> | undefined {
  const name = ruleNameOf(entry, part);
  const action = actions.get(name);
  if (action === undefined) return undefined;

  const subject = entry.name === 'acl' && request.count > 2 ? ` ${request.key(2)}` : '';
  return { what: name.replace('|', ' ').toUpperCase() + subject, action: action + subject };
}

/** Returns the host of a `host:port` address. */
export function hostOf(remote: string): string {
  return remote.slice(0, remote.lastIndexOf(':'));
}
