import type { CommandReply } from '../../../httpApi/index.ts';
import type { Command } from './commands.ts';

export const elementsPerPage = 50;

/** The columns of an element, as bytes. */
export type Element = readonly string[];

/** The commands for one type of collection. A cursor names a page, and `first` is that of the first one. */
export interface CollectionType {
  readonly columns: readonly string[];
  readonly length: string;
  readonly first: string;
  read(key: string, cursor: string): Command;
  parse(
    reply: CommandReply,
    cursor: string,
  ): { readonly elements: readonly Element[]; readonly next: string | undefined };
  /** The labels of the values that `add` needs. */
  readonly inputs: readonly string[];
  add(key: string, values: readonly string[]): Command;
  /** Changes the second column. Missing if elements cannot change. */
  edit?(key: string, element: Element, value: string): Command;
  remove(key: string, element: Element): Command;
}

const limit = String(elementsPerPage);

export const collectionTypes: Readonly<Record<string, CollectionType>> = {
  hash: {
    ...{ columns: ['Field', 'Value'], inputs: ['Field', 'Value'], length: 'HLEN', first: '0' },
    read: (key, cursor) => ['HSCAN', key, cursor, 'COUNT', limit],
    parse: (reply) => scanned(reply, 2),
    add: (key, values) => ['HSET', key, ...values],
    edit: (key, [field], value) => ['HSET', key, field!, value],
    remove: (key, [field]) => ['HDEL', key, field!],
  },
  list: {
    ...{ columns: ['Index', 'Value'], inputs: ['Value'], length: 'LLEN', first: '0' },
    read: (key, cursor) => ['LRANGE', key, cursor, String(Number(cursor) + elementsPerPage)],
    parse: (reply, cursor) =>
      ranked(
        (reply as string[]).map((value, i) => [String(Number(cursor) + i), value]),
        cursor,
      ),
    add: (key, values) => ['RPUSH', key, ...values],
    edit: (key, [index], value) => ['LSET', key, index!, value],
    // By value, so that no other value is lost if the list has moved meanwhile.
    remove: (key, [, value]) => ['LREM', key, '1', value!],
  },
  set: {
    ...{ columns: ['Member'], inputs: ['Member'], length: 'SCARD', first: '0' },
    read: (key, cursor) => ['SSCAN', key, cursor, 'COUNT', limit],
    parse: (reply) => scanned(reply, 1),
    add: (key, values) => ['SADD', key, ...values],
    remove: (key, [member]) => ['SREM', key, member!],
  },
  zset: {
    ...{ columns: ['Member', 'Score'], inputs: ['Member', 'Score'], length: 'ZCARD', first: '0' },
    read: (key, cursor) => ['ZRANGE', key, cursor, String(Number(cursor) + elementsPerPage), 'WITHSCORES'],
    parse: (reply, cursor) => ranked(groupsOf(reply as string[], 2), cursor),
    add: (key, [member, score]) => ['ZADD', key, score!, member!],
    edit: (key, [member], score) => ['ZADD', key, score, member!],
    remove: (key, [member]) => ['ZREM', key, member!],
  },
  stream: {
    ...{ columns: ['ID', 'Fields'], inputs: ['Field', 'Value'], length: 'XLEN', first: '+' },
    read: (key, cursor) => ['XREVRANGE', key, cursor, '-', 'COUNT', String(elementsPerPage + 1)],
    parse(reply) {
      const all = (reply as [string, string[]][]).map(([id, fields]) => [
        id,
        groupsOf(fields, 2)
          .map((pair) => pair.join(': '))
          .join('\n'),
      ]);
      return { elements: all.slice(0, elementsPerPage), next: all[elementsPerPage]?.[0] };
    },
    add: (key, values) => ['XADD', key, '*', ...values],
    remove: (key, [id]) => ['XDEL', key, id!],
  },
};

function scanned(reply: CommandReply, width: number): ReturnType<CollectionType['parse']> {
  const [cursor, words] = reply as [string, string[]];
  return { elements: groupsOf(words, width), next: cursor === '0' ? undefined : cursor };
}

/** One element more than a page was requested, to learn whether another page follows. */
function ranked(all: readonly Element[], cursor: string): ReturnType<CollectionType['parse']> {
  const next = all.length > elementsPerPage ? String(Number(cursor) + elementsPerPage) : undefined;
  return { elements: all.slice(0, elementsPerPage), next };
}

function groupsOf(words: readonly string[], width: number): Element[] {
  return Array.from({ length: words.length / width }, (_, i) => words.slice(i * width, (i + 1) * width));
}
