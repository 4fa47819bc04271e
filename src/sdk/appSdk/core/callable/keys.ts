import { bytesOfText, type Key, keyOfBytes, type Range, sha256 } from '../../../../foundation/base/index.ts';
import { callChannelPrefix, type SimpleCommand } from '../../../../store/command/index.ts';
import { nameKeyBytesMax, pageLimits, rangeCount } from './limits.ts';

/** A callable component: the name of its definition, and its own. */
export interface Address {
  readonly type: string;
  readonly name: string;
}

export const ringPrefix = 'selfman:ring:';
export const memberKey = (id: string): Key => `${ringPrefix}member:${id}`;
export const ringKey = (type: string): Key => `${ringPrefix}type:${type}`;
export const channelOf = (member: string): string => callChannelPrefix + member;
export const callablePrefix = 'selfman:callable:';
export const typePrefix = (type: string): Key => `${callablePrefix}${type}:`;

/** Hexadecimal digits for any safe integer. */
const numberDigits = 14;

/** The keys of one range. They are adjacent, so that a commit usually stays within one cell. */
export class RangeKeys {
  readonly fence: Key;
  readonly records: Key;
  readonly dueTimers: Key;
  readonly messages: Key;
  readonly events: Key;
  readonly receipts: Key;

  constructor(type: string, range: number) {
    const prefix = `${typePrefix(type)}${range.toString(16).padStart(2, '0')}:`;
    this.fence = `${prefix}fence`;
    this.records = `${prefix}state:`;
    this.dueTimers = `${prefix}due:`;
    this.messages = `${prefix}message:`;
    this.events = `${prefix}event:`;
    this.receipts = `${prefix}receipt:`;
  }

  static of({ type, name }: Address): RangeKeys {
    return new RangeKeys(type, rangeOf(name));
  }

  record(name: string): Key {
    return this.records + nameKey(name);
  }

  /** The entry of a component's earliest timer in the index by time. */
  due(atMs: number, name: string): Key {
    return `${this.dueTimers}${sortable(atMs)}:${nameKey(name)}`;
  }

  timeOfDue(key: Key): number {
    return Number.parseInt(key.slice(this.dueTimers.length), 16);
  }

  /** The prefix of the messages from one component to another. A stamp follows. */
  lane(from: string, to: Address): Key {
    return `${this.messages}${digestOf([from, to.type, to.name])}:`;
  }

  /** The prefix of a component's events. A stamp follows. */
  eventsOf(name: string): Key {
    return `${this.events}${digestOf([name])}:`;
  }
}

/** Returns the place of a name on the ring: FNV-1a over its UTF-16 units, with the finalizer of MurmurHash3. */
export function rangeOf(name: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);

  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return ((hash ^ (hash >>> 16)) >>> 0) % rangeCount;
}

/** Returns a text that sorts like the number. */
export function sortable(integer: number): string {
  return integer.toString(16).padStart(numberDigits, '0');
}

/** Returns 128 bits of a hash, as hexadecimal digits. */
export function digestOf(parts: readonly (string | number)[]): string {
  const hash = sha256(bytesOfText(JSON.stringify(parts))).subarray(0, 16);
  return Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** A hash begins with `#`, so a name that does is hashed too. */
function nameKey(name: string): Key {
  const key = keyOfBytes(bytesOfText(name));
  return key.length > nameKeyBytesMax || key.startsWith('#') ? `#${digestOf([name])}` : key;
}

/** Formats an address for messages. */
export function labelOf({ type, name }: Address): string {
  return `${type} ${JSON.stringify(name.slice(0, 80))}`;
}

export function readPage({ from, to }: Range): SimpleCommand & { readonly kind: 'range' } {
  return { kind: 'range', from, to, ...pageLimits, isDown: false, withValues: true };
}

/** A key of a range, taken apart. */
export interface CallableKey {
  readonly type: string;
  readonly range: number;
  readonly part: 'fence' | 'state' | 'due' | 'message' | 'event' | 'receipt';
}

const callableKeyPattern = /^selfman:callable:([^:]+):([0-7][\da-f]):(fence$|(?:state|due|message|event|receipt)(?=:))/;

/** Returns undefined for any other key. */
export function callableKeyOf(key: Key): CallableKey | undefined {
  const [, type, range, part] = callableKeyPattern.exec(key) ?? [];
  return type === undefined
    ? undefined
    : { type, range: Number.parseInt(range!, 16), part: part as CallableKey['part'] };
}
