import type { CommandReply, CutString } from '../../../management/httpApi/index.ts';
import { bytesOfText, shown, wholeCharacters } from './byteText.ts';
import type { Command } from './commands.ts';

/** Bytes, or only their start if the page was too large. */
export type Word = string | CutString;

/** The name of an element, and its value if the type has one. */
export type Element = readonly [name: Word, value?: Word];

export interface Page {
  readonly elements: readonly Element[];
  readonly next: string | undefined;
}

/** A string, or an element of a collection with its field, index or member as `name`. */
export interface EditedValue {
  readonly key: string;
  readonly type: 'string' | 'hash' | 'list' | 'zset';
  readonly name: string;
}

/** The commands for one type of collection. A cursor names a page, and `first` is that of the first one. */
export interface CollectionType {
  readonly columns: readonly string[];
  readonly length: string;
  readonly first: string;
  read(key: string, cursor: string, count: number): Command;
  /** `length`: the number of all elements. */
  parse(reply: CommandReply, page: { readonly cursor: string; readonly count: number; readonly length: number }): Page;
  /** The labels of the values that `add` needs. */
  readonly inputs: readonly string[];
  /** Its reply is 0 if the element exists, which then stays as it is. */
  add(key: string, values: readonly string[]): Command;
  /** Overwrites an element that exists. Missing if it has no value. */
  replace?(key: string, values: readonly string[]): Command;
  /** The name of the type in `editScript`. Missing if elements cannot change. */
  readonly editedAs?: EditedValue['type'];
  /** Returns undefined if that needs the whole value, and it is cut. */
  remove(key: string, name: string, value: Word | undefined): Command | undefined;
}

export const collectionTypes: Readonly<Record<string, CollectionType>> = {
  hash: {
    columns: ['Field', 'Value'],
    inputs: ['Field', 'Value'],
    length: 'HLEN',
    first: '0',
    read: (key, cursor, count) => ['HSCAN', key, cursor, 'COUNT', String(count)],
    parse: (reply) => scanned(reply, 2),
    add: (key, values) => ['HSETNX', key, ...values],
    replace: (key, values) => ['HSET', key, ...values],
    editedAs: 'hash',
    remove: (key, field) => ['HDEL', key, field],
  },
  list: {
    columns: ['Index', 'Value'],
    inputs: ['Value'],
    length: 'LLEN',
    first: '0',
    read: (key, cursor, count) => ['LRANGE', key, cursor, String(Number(cursor) + count - 1)],
    parse: (reply, page) =>
      ranked(
        (reply as Word[]).map((value, i) => [String(Number(page.cursor) + i), value]),
        page,
      ),
    add: (key, values) => ['RPUSH', key, ...values],
    editedAs: 'list',
    // By value, so that no other value is lost if the list has moved meanwhile.
    remove: (key, _index, value) => (typeof value === 'string' ? ['LREM', key, '1', value] : undefined),
  },
  set: {
    columns: ['Member'],
    inputs: ['Member'],
    length: 'SCARD',
    first: '0',
    read: (key, cursor, count) => ['SSCAN', key, cursor, 'COUNT', String(count)],
    parse: (reply) => scanned(reply, 1),
    add: (key, values) => ['SADD', key, ...values],
    remove: (key, member) => ['SREM', key, member],
  },
  zset: {
    columns: ['Member', 'Score'],
    inputs: ['Member', 'Score'],
    length: 'ZCARD',
    first: '0',
    read: (key, cursor, count) => ['ZRANGE', key, cursor, String(Number(cursor) + count - 1), 'WITHSCORES'],
    parse: (reply, page) => ranked(elementsOf(reply as Word[], 2), page),
    add: (key, [member, score]) => ['ZADD', key, 'NX', score!, member!],
    replace: (key, [member, score]) => ['ZADD', key, score!, member!],
    editedAs: 'zset',
    remove: (key, member) => ['ZREM', key, member],
  },
  stream: {
    columns: ['ID', 'Fields'],
    inputs: ['Field', 'Value'],
    length: 'XLEN',
    first: '+',
    read: (key, cursor, count) => ['XREVRANGE', key, cursor, '-', 'COUNT', String(count)],
    parse(reply, { cursor, count, length }) {
      const elements = (reply as [string, Word[]][]).map(([id, fields]): Element => {
        const text = fields.map((word, i) => textOf(word) + (i % 2 === 0 ? ': ' : '\n')).join('');
        return [id, bytesOfText(text.slice(0, -1))];
      });
      const isLast = elements.length < count || (cursor === '+' && length <= count);
      return { elements, next: isLast ? undefined : `(${elements.at(-1)![0]}` };
    },
    add: (key, values) => ['XADD', key, '*', ...values],
    remove: (key, id) => ['XDEL', key, id],
  },
};

/** Longer values are shown in part. */
const shownBytesMax = 1_000;

export function textOf(word: Word): string {
  const bytes = typeof word === 'string' ? word : word.start;
  return bytes.length > shownBytesMax ? `${shown(wholeCharacters(bytes.slice(0, shownBytesMax)))} …` : shown(bytes);
}

function scanned(reply: CommandReply, width: 1 | 2): Page {
  const [cursor, words] = reply as [string, Word[]];
  return { elements: elementsOf(words, width), next: cursor === '0' ? undefined : cursor };
}

function ranked(elements: readonly Element[], { cursor, length }: Parameters<CollectionType['parse']>[1]): Page {
  const next = Number(cursor) + elements.length;
  return { elements, next: next < length ? String(next) : undefined };
}

function elementsOf(words: readonly Word[], width: 1 | 2): Element[] {
  return Array.from({ length: words.length / width }, (_, i) => {
    const name = words[i * width]!;
    return width === 1 ? [name] : [name, words[i * width + 1]!];
  });
}
