import type { CommandEntry } from '../commandEntry.ts';
import type { Request } from '../protocol/request.ts';
import { ruleNameOf } from './commandCategories.ts';

/** An entry of the audit trail. It contains no password, key or value. */
export interface AuditEvent {
  readonly user: string;
  /** The address of the client's machine. */
  readonly host: string;
  readonly what: string;
  /** Events of these kinds can come in masses, so their repetitions are only counted. */
  readonly kind?: 'failedLogin' | 'connection' | undefined;
}

/** Commands that change the system, or change or show much of its data at once. */
const audited = new Set([
  ...['acl|setuser', 'acl|deluser', 'config|set', 'config|rewrite', 'config|resetstat'],
  ...['client|kill', 'monitor', 'flushall', 'flushdb', 'shutdown', 'debug'],
]);

/** Returns the action that the audit trail records for a command; undefined for most commands. */
export function auditActionOf(entry: CommandEntry, part: string, request: Request): string | undefined {
  const name = ruleNameOf(entry, part);
  if (!audited.has(name)) return undefined;
  const subject = entry.name === 'acl' && request.count > 2 ? ` ${request.key(2)}` : '';
  return name.replace('|', ' ').toUpperCase() + subject;
}

/** Returns the host of a `host:port` address. */
export function hostOf(remote: string): string {
  return remote.slice(0, remote.lastIndexOf(':'));
}
