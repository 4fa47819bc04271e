import type { Random } from '../../../src/foundation/base/index.ts';
import { type Family, toolsOf } from './family.ts';

/** The sizes in a family. Its keys end with `suffix`. */
export interface Shape {
  readonly suffix: string;
  /** The numbers in names, scores and indexes lie below this one. */
  readonly span: number;
  /** The lengths of the common beginnings of names and values. */
  readonly lengths: readonly number[];
}

/** Requests of one type. Those of `single` name one key, so a MULTI may contain them. */
interface Requests {
  readonly single: () => string;
  /** These name several keys, or have replies without an order. */
  readonly others: () => string;
}

type Words = ReturnType<typeof wordsOf>;

/** Above this span collections are filled beforehand, and requests avoid emptying or returning them. */
const smallSpanMax = 100;
const longLengthMin = 500_000;
const types = 'text|list|set|hash|zset|lex|stream';

function wordsOf(random: Random, { suffix, span, lengths }: Shape) {
  const tools = toolsOf(random);
  const { one, int, maybe } = tools;
  const isSmall = span <= smallSpanMax;
  const name = (): string => {
    const length = random.pick(lengths);
    // With few of the longest names, each collection fits in a reply.
    return `<${length}>${maybe(String(int(0, length >= longLengthMin ? 1 : span)), 0.95)}`;
  };
  const near = (low: number): [number, number] => [low, Math.min(low < 0 ? -1 : span, low + int(0, 9))];
  return {
    ...tools,
    name,
    isSmall,
    span,
    number: (): number => int(0, span),
    key: (type: string): string => `${one(isSmall ? 'a|a|b|x' : 'a')}${type}${suffix}`,
    /** Two indexes or scores with few elements between them. */
    window: (): [number, number] => (isSmall ? [int(-9, 9), int(-9, 9)] : near(int(-span, span))),
    limit: (): string => maybe(`LIMIT ${int(0, span >> 2)} ${int(isSmall ? -1 : 0, 5)}`, isSmall ? 0.5 : 1),
  };
}

function strings({ one, int, maybe, some, either, name, key: keyOf }: Words): Requests {
  const key = (): string => keyOf('text');
  return {
    single: either(
      () => `SET ${key()} ${one(`${name()}|${int(-9, 9)}`)} ${maybe(one('NX|XX'))} ${maybe('GET')} ${maybe('KEEPTTL')}`,
      () => `${one('GET|GET|STRLEN|INCR|DECR|GETDEL')} ${one(`${key()}|${key()}|${keyOf('hash')}`)}`,
      () => `${one(`APPEND ${key()}|SETNX ${key()}|SETRANGE ${key()} ${int(0, 9)}`)} ${name()}`,
      () => one(`GETRANGE ${key()} ${int(-9, 9)} ${int(-9, 9)}|INCRBY ${key()} ${int(-9, 9)}`),
    ),
    others: () => one(`MGET ${some(3, key)}|MSET${maybe('NX')} ${some(3, () => `${key()} ${name()}`)}`),
  };
}

function lists({ one, int, maybe, some, either, name, key: keyOf, window, isSmall }: Words): Requests {
  const key = (): string => keyOf('list');
  const side = (): string => one('LEFT|RIGHT');
  // A large list repeats these numbers, so that a search ends near its head.
  const sought = (): string => (isSmall ? name() : String(2 * int(0, 20)));
  return {
    single: either(
      () => `${one('LPUSH|RPUSH')}${maybe('X', 0.2)} ${key()} ${some(6, name)}`,
      () => `${one('LPOP|RPOP')} ${key()} ${maybe(String(int(0, 3)))}`,
      () => one(`LRANGE ${key()} ${window().join(' ')}|LINDEX ${key()} ${window()[0]}|LLEN ${key()}`),
      () => one(`LSET ${key()} ${window()[0]} ${name()}|LTRIM ${key()} ${int(0, 1)} ${int(-2, -1)}`),
      () =>
        one(
          `LREM ${key()} ${isSmall ? int(-2, 2) : 1} ${sought()}|LINSERT ${key()} ${one('BEFORE|AFTER')} ${sought()} ${name()}`,
        ),
      () => `LPOS ${key()} ${sought()} RANK ${one('1|2|-1')} ${maybe(`COUNT ${int(0, 2)}`)} MAXLEN ${int(1, 50)}`,
    ),
    others: () => one(`LMOVE ${key()} ${key()} ${side()} ${side()}|LMPOP 2 ${key()} ${key()} ${side()} COUNT 2`),
  };
}

function sets({ one, int, some, either, name, key: keyOf }: Words): Requests {
  const key = (): string => keyOf('set');
  const input = (): string => keyOf(one('set|set|set|set|set|none|list'));
  return {
    single: either(
      () => `${one('SADD|SADD|SREM|SMISMEMBER')} ${key()} ${some(6, name)}`,
      () => one(`SISMEMBER ${key()} ${name()}|SCARD ${key()}`),
    ),
    others: either(
      () =>
        one(`SMEMBERS ${key()}|SMOVE ${key()} ${key()} ${name()}|SINTERCARD 2 ${key()} ${key()} LIMIT ${int(0, 3)}`),
      () => `${one('SINTER|SUNION|SDIFF')}${one(`|STORE ${key()}`)} ${some(3, input)}`,
    ),
  };
}

function hashes({ one, int, some, either, name, key: keyOf }: Words): Requests {
  const key = (): string => keyOf('hash');
  return {
    single: either(
      () => `HSET ${key()} ${some(4, () => `${name()} ${name()}`)}`,
      () => `${one('HDEL|HMGET')} ${key()} ${some(4, name)}`,
      () => `${one('HGET|HEXISTS|HSTRLEN')} ${key()} ${name()}`,
      () => one(`${one('HINCRBY|HINCRBYFLOAT|HSETNX')} ${key()} ${name()} ${int(-9, 9)}|HLEN ${key()}`),
    ),
    others: () => `${one('HGETALL|HKEYS|HVALS')} ${key()}`,
  };
}

/** Only times that are long past or far ahead, so that no reply depends on a clock. */
function expiringFields({ one, int, maybe, either, name, key: keyOf }: Words): Requests {
  const key = (): string => keyOf(one('hash|hash|hash|hash|hash|hash|list'));
  const seconds = (): string => one(`${4e9 + int(0, 3)}|${4e9 + int(0, 3)}|${4e9 + int(0, 3)}|1`);
  const time = (): string => one(`EXAT ${seconds()}|PXAT ${seconds()}00${int(0, 1)}`);
  const fields = (field = name): string => {
    const count = int(1, 3);
    return `FIELDS ${count} ${Array.from({ length: count }, field).join(' ')}`;
  };

  const single = either(
    () =>
      `${one(`HEXPIREAT KEY ${seconds()}|HPEXPIREAT KEY ${seconds()}001`)} ${maybe(one('NX|XX|GT|LT'))} ${fields()}`,
    () => `HEXPIREAT KEY ${seconds()} ${fields()} ${one('NX|XX|GT|LT')}`,
    () => `${one('HEXPIRETIME|HPEXPIRETIME|HPERSIST|HGETDEL')} KEY ${fields()}`,
    () => `HGETEX KEY ${one(`|PERSIST|${time()}`)} ${fields()}`,
    () =>
      `HSETEX KEY ${maybe(one('FNX|FXX'))} ${one(`|KEEPTTL|${time()}|${time()}`)} ${fields(() => `${name()} ${int(0, 9)}`)}`,
  );
  return { single: () => single().replace('KEY', key()), others: () => `HGETALL ${key()}` };
}

function sortedSets({ one, int, maybe, some, either, name, number, key: keyOf, window, limit }: Words): Requests {
  const key = (): string => keyOf('zset');
  const score = (): string => one(`0|1|${number()}|${number()}|${(number() - 4) / 4}|${one('2|2|inf|-inf')}`);
  const bounds = (): string => `${maybe('(')}${score()} ${maybe('(')}${score()}`;
  const inputs = (): string => `2 ${key()} ${keyOf(one('zset|zset|set'))}`;
  const weights = (): string => `${maybe(`WEIGHTS ${int(1, 2)} 1`)} ${maybe(`AGGREGATE ${one('MIN|MAX')}`)}`;
  return {
    single: either(
      () => `ZADD ${key()} ${maybe(one('NX|XX|GT|LT'))} ${maybe('CH')} ${some(8, () => `${score()} ${name()}`)}`,
      () => one(`ZINCRBY ${key()} ${score()} ${name()}|${one('ZREM|ZMSCORE')} ${key()} ${some(3, name)}`),
      () => one(`${one('ZRANK|ZREVRANK|ZSCORE')} ${key()} ${name()}|ZCOUNT ${key()} ${bounds()}|ZCARD ${key()}`),
      () =>
        `ZRANGE ${key()} ${one(`${window().join(' ')}|${bounds()} BYSCORE ${limit()}`)} ${maybe('REV')} ${maybe('WITHSCORES')}`,
      () =>
        one(
          `ZREMRANGEBY${one('RANK|SCORE')} ${key()} ${window().join(' ')}|ZPOP${one('MIN|MAX')} ${key()} ${maybe('2')}`,
        ),
    ),
    others: either(
      () =>
        `${one('ZUNION|ZINTER')}${one(` ${inputs()} ${weights()} WITHSCORES|STORE ${key()} ${inputs()} ${weights()}`)}`,
      () => one(`ZDIFF ${inputs()} WITHSCORES|ZDIFFSTORE ${key()} ${inputs()}|ZINTERCARD ${inputs()}`),
      () => one(`ZRANGESTORE ${key()} ${key()} ${window().join(' ')}|ZMPOP 2 ${key()} ${key()} MAX COUNT 2`),
    ),
  };
}

/** Sorted sets in which all scores are equal. */
function lexicalSets({ one, maybe, some, either, name, key: keyOf, limit }: Words): Requests {
  const key = (): string => keyOf('lex');
  const bound = (): string => one(`[${name()}|(${name()}|${one('-|+')}`);
  return {
    single: either(
      () => `ZADD ${key()} ${some(6, () => `0 ${name()}`)}`,
      () => `ZRANGE ${key()} ${bound()} ${bound()} BYLEX ${maybe('REV')} ${limit()}`,
      () => one(`ZLEXCOUNT ${key()} ${bound()} ${bound()}|${one('ZRANK|ZREM')} ${key()} ${name()}`),
    ),
    others: () => `ZREMRANGEBYLEX ${key()} ${bound()} ${bound()}`,
  };
}

function streams({ one, int, maybe, some, either, name, key: keyOf, span }: Words): Requests {
  const key = (): string => keyOf('stream');
  let lastMs = span;
  const id = (): number => lastMs - int(0, span);
  const count = (): string => `COUNT ${int(1, 4)}`;
  return {
    single: either(
      () => `XADD ${key()} ${maybe(`MAXLEN ${span}`)} ${++lastMs}-* f ${name()}`,
      () => one(`XRANGE ${key()} ${id()} + ${count()}|XREVRANGE ${key()} ${id()} - ${count()}|XLEN ${key()}`),
      () => one(`XDEL ${key()} ${id()}|XTRIM ${key()} ${one(`MAXLEN ${span - int(0, 9)}|MINID ${lastMs - span}`)}`),
      () =>
        one(`XGROUP CREATE ${key()} g 0 MKSTREAM|XACK ${key()} g ${some(9, () => String(id()))}|XPENDING ${key()} g`),
    ),
    others: either(
      () => `XREAD ${count()} STREAMS ${key()} ${key()} ${id()} ${id()}`,
      // Redis 7.0 creates a consumer only when it gets an entry.
      () =>
        `XGROUP CREATECONSUMER KEY g c\nXREADGROUP GROUP g c ${count()} STREAMS KEY ${one('>|>|0')}`.replaceAll(
          'KEY',
          key(),
        ),
    ),
  };
}

function keys({ one, int, maybe, key }: Words): Requests {
  const pair = (type: string): string => `${key(type)} ${key(type)}`;
  const any = (): string => key(one(types));
  return {
    single: () =>
      one(
        `${one('TYPE|EXISTS|PERSIST|EXPIRETIME')} ${any()}|EXPIREAT ${any()} ${4e9 + int(0, 9)} ${maybe(one('NX|XX|GT|LT'))}`,
      ),
    others: () =>
      one(
        `RENAME${maybe('NX')} ${pair(one(types))}|COPY ${pair(one(types))} ${maybe('REPLACE')}|DEL ${any()} ${any()}`,
      ),
  };
}

/** Requests over several keys whose time in Redis does not depend on the large collection. */
function besideLarge({ one, some, either, name, key }: Words, suffix: string): () => string {
  const few = `xfew${suffix}`;
  const renamed = (large: string): string => `RENAME ${large} ${large}.\nTYPE ${large}\nRENAME ${large}. ${large}`;
  return either(
    () => `DEL ${few}\nSADD ${few} ${some(9, name)}`,
    () => one(`SINTER ${key('set')} ${few}|SDIFF ${few} ${key('set')}|ZINTER 2 ${key('zset')} ${few} WITHSCORES`),
    () => one(`SMOVE ${key('set')} ${few} ${name()}|RPOPLPUSH ${key('list')} ${key('list')}`),
    () => renamed(key(one(types))),
  );
}

/** Strings, all collections and their keys: alone, in a MULTI, and in scripts within one cell or over several. */
export function collections(shape: Shape): Family {
  return (random) => {
    const words = wordsOf(random, shape);
    const all = [strings, lists, sets, hashes, expiringFields, sortedSets, sortedSets, lexicalSets, streams, keys].map(
      (of) => of(words),
    );
    const single = (): string => random.pick(all).single();
    const others = words.isSmall ? () => random.pick(all).others() : besideLarge(words, shape.suffix);

    return () => {
      if (random.chance(0.75)) return single();
      if (random.chance(0.6)) return others();
      if (random.chance(0.5)) return ['MULTI', single(), single(), single(), 'EXEC'].join('\n');
      return `EVAL return(redis.pcall(unpack(ARGV))) 1 ${words.one('a|x')}${shape.suffix} ${single()}`;
    };
  };
}

/** The requests that give each collection of a large shape `span` elements. */
export function filling({ suffix, span }: Shape): string[] {
  const batch = 1_000;
  return Array.from({ length: span / batch }, (_, n) => {
    const each = (word: (i: number) => string | number): string =>
      Array.from({ length: batch }, (_, i) => word(n * batch + i)).join(' ');
    return [
      `RPUSH alist${suffix} ${each((i) => (2 * i) % 42)}`,
      `SADD aset${suffix} ${each((i) => i)}`,
      `HSET ahash${suffix} ${each((i) => `${i} ${i}`)}`,
      `ZADD azset${suffix} ${each((i) => `${(i * 7_919) % span} ${i}`)}`,
      `ZADD alex${suffix} ${each((i) => `0 ${i}`)}`,
      `EVAL table.foreach(ARGV,function(_,id)redis.call('XADD',KEYS[1],id,'','')end) 1 astream${suffix} ${each((i) => i + 1)}`,
    ];
  }).flat();
}

/** Lengths around that of the longest inline name, and above the limit of row keys. */
const usualLengths = [0, 0, 0, 0, 127, 128, 2_000];

export function smallShape(suffix: string): Shape {
  return { suffix, span: 12, lengths: usualLengths };
}

/** Keys of 20 KB. */
export function longKeyShape(suffix: string): Shape {
  return smallShape(`${'k'.repeat(20_000)}${suffix}`);
}

export const longShape: Shape = {
  suffix: ':long',
  span: 9,
  lengths: [...usualLengths, ...usualLengths, 70_000, 70_000, 1_000_000],
};

export function largeShape(span: number): Shape {
  return { suffix: ':large', span, lengths: [...Array(20).fill(0), 200] };
}
