import type { Key } from '../../../foundation/base/index.ts';
import { type Command, callChannelPrefix, footprintOf } from '../../../store/command/index.ts';
import { keyBytesMax } from '../../../store/state/index.ts';
import { rightsOf } from '../access/accessCheck.ts';
import type { UserDirectory } from '../access/userDirectory.ts';
import type { Client } from '../client.ts';
import type { CommandEntry } from '../commandEntry.ts';
import type { Request } from '../protocol/request.ts';
import type { CommandOrigin } from '../pubsub/messages.ts';
import { keysOfRequest } from './requestKeys.ts';

/** A shortened command for SLOWLOG and MONITOR. It contains no password. */
export interface CommandExcerpt {
  readonly origin: CommandOrigin;
  readonly database: number;
  readonly words: readonly Key[];
}

interface ExcerptLimits {
  readonly wordsMax: number;
  readonly wordBytesMax: number;
}

export function excerptOf(
  entry: CommandEntry,
  request: Request,
  client: Client,
  limits: ExcerptLimits,
): CommandExcerpt {
  const { wordsMax, wordBytesMax } = limits;
  const count = request.count > wordsMax ? wordsMax - 1 : request.count;
  const publicWords = publicWordsOf(entry, request);

  const words: Key[] = [];
  for (let i = 0; i < count; i++) words.push(i < publicWords ? request.excerpt(i, wordBytesMax) : '(redacted)');
  if (count < request.count) words.push(`... (${request.count - count} more arguments)`);

  const isCall = entry.name === 'spublish' && request.count > 1 && request.key(1).startsWith(callChannelPrefix);
  const keys = count < request.count || isCall ? undefined : namedKeysOf(entry, request);
  const usesChannels = entry.group === 'pubsub' || entry.group === 'scripting';
  return {
    origin: { user: client.user, space: client.space, keys, usesChannels },
    database: client.nextDatabase,
    words,
  };
}

/** A call of the client library is binary, so its kind and its keys stand for it. */
export function excerptOfCall(command: Command, client: Client, limits: ExcerptLimits): CommandExcerpt {
  const { reads, writes } = footprintOf(command);
  const words = ['selfman', 'call', command.kind, ...new Set([...writes, ...reads])].slice(0, limits.wordsMax);
  return {
    origin: { user: client.user, space: client.space, keys: undefined, usesChannels: false },
    database: client.database,
    words: words.map((word) => word.slice(0, limits.wordBytesMax)),
  };
}

/** A user sees its own commands, and those of others whose keys and channels it may use itself. */
export function maySee(viewer: Client, origin: CommandOrigin, users: UserDirectory | undefined): boolean {
  if (viewer.space !== '') return viewer.space === origin.space;
  if (users === undefined) return true;

  const rights = rightsOf(viewer, users);
  if (rights === undefined) return false;
  if (origin.space === '' && origin.user === viewer.user) return true;
  if (origin.usesChannels && !rights.user.channels.includes('*')) return false;
  return rights.mayUseAllKeys || (origin.keys?.every((key) => rights.mayUseKey(origin.space + key)) ?? false);
}

/** The number of words at the start that cannot be a password. */
function publicWordsOf({ name }: CommandEntry, request: Request): number {
  if (name === 'auth') return 1;
  if (name === 'hello' || name === 'acl') return 2;
  if (name !== 'config') return request.count;

  const setting = request
    .keys(0)
    .findIndex((word) => /^(requirepass|masterauth|tls-(client-)?key-file-pass)$/i.test(word));
  return setting < 0 ? request.count : setting + 1;
}

/** Undefined if the command may concern other keys too. */
function namedKeysOf(entry: CommandEntry, request: Request): readonly Key[] | undefined {
  if (entry.group === 'scripting' || entry.name.startsWith('sort')) return undefined;

  const keys = keysOfRequest(entry, request) ?? [];
  return keys.length > 0 && keys.every(({ length }) => length <= keyBytesMax) ? keys : undefined;
}
