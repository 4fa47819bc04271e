import { createHash } from 'node:crypto';
import { requestOf } from '../shared/redisClient.mjs';
import { zipfOver } from './zipf.mjs';

const keysUsual = 10_000;
const valueBytesUsual = 128;

/** The same keys for every store, spread so that callers seldom collide. */
export const keyOf = (i) => `key${String(i).padStart(9, '0')}`;
const spread = (caller, n, keys) => (Math.imul(n + caller * 8_929, 2_654_435_761) >>> 0) % keys;

const limiter = `redis.call('set', KEYS[1], 0, 'EX', ARGV[2], 'NX')
return {redis.call('incrby', KEYS[1], ARGV[1]), redis.call('pttl', KEYS[1])}`;

/**
 * One operation of a caller: a function of its connection, its index, and its number of earlier operations. Returns
 * true on success.
 */
export const works = {
  /** Each caller keeps to one key. Its first call sends the text of the script. */
  limit: ({ keys = 64 }) => {
    const sha = createHash('sha1').update(limiter).digest('hex');
    const requestsOf = (...script) =>
      Array.from({ length: keys }, (_, i) => requestOf(...script, '1', `limit${i}`, '1', '60'));
    const [first, later] = [requestsOf('EVAL', limiter), requestsOf('EVALSHA', sha)];
    return (line, caller, n) => line.ask((n === 0 ? first : later)[caller % keys]);
  },
  count:
    ({ keys }) =>
    (line, caller) =>
      line.increment(`count${caller % keys}`),
  put: ({ keys = keysUsual, valueBytes = valueBytesUsual, prefix = '' }) => {
    const value = Buffer.alloc(valueBytes, 'v');
    return (line, caller, n) => line.put(prefix + keyOf(spread(caller, n, keys)), value);
  },
  /** Writes every key once, retrying until it is stored. Does nothing once all are. */
  fill: ({ keys, valueBytes = valueBytesUsual }) => {
    const value = Buffer.alloc(valueBytes, 'v');
    let next = 0;
    const putUntilDone = async (line, key) => {
      while (!(await line.put(key, value))) await new Promise((resolve) => setTimeout(resolve, 10));
      return true;
    };
    return (line) => (next < keys ? putUntilDone(line, keyOf(next++)) : undefined);
  },
  /** Writes every list once, each with the same number of elements. */
  fillLists: ({ keys, elements }) => {
    const words = Array.from({ length: elements }, (_, i) => `$5\r\n${String(i).padStart(5, '0')}\r\n`).join('');
    let next = 0;
    const push = (line, key) => line.ask(`*${elements + 2}\r\n$5\r\nRPUSH\r\n$${key.length}\r\n${key}\r\n${words}`);
    return (line) => (next < keys ? push(line, keyOf(next++)) : undefined);
  },
  /**
   * Searches a list without a match, so nearly all the work falls on its leader. With a skew above 1 most searches go
   * to the first keys.
   */
  search: ({ keys, skew = 1 }) => {
    return (line) => {
      const key = keyOf(Math.floor(keys * Math.random() ** skew));
      return line.ask(`*3\r\n$4\r\nLPOS\r\n$${key.length}\r\n${key}\r\n$4\r\nnone\r\n`);
    };
  },
  get:
    ({ keys = keysUsual, prefix = '' }) =>
    (line, caller, n) =>
      line.get(prefix + keyOf(spread(caller, n, keys))),
  increment:
    ({ keys = keysUsual }) =>
    (line, caller, n) =>
      line.increment(`n${keyOf(spread(caller, n, keys))}`),
  hotCounter: () => (line) => line.increment('hot counter'),
  hotSet: () => (line, caller, n) => line.add('hot set', `${caller}-${n}`),
  /** Writes two keys at once, one on each side of the border between two cells. */
  pair: ({ keys = keysUsual }) => {
    const value = Buffer.alloc(valueBytesUsual, 'v');
    return (line, caller, n) => {
      const i = spread(caller, n, keys);
      return line.pair(`a${keyOf(i)}`, `z${keyOf(i)}`, value);
    };
  },
  range:
    ({ keys = keysUsual, rows = 100 }) =>
    (line, caller, n) =>
      line.range(keyOf(spread(caller, n, keys - rows)), rows),
  /** One of the YCSB workloads (Cooper et al. 2010): shares of each operation, and keys by a Zipf law. */
  mix: ({ reads = 0, updates = 0, inserts = 0, scans = 0, keys = keysUsual }) => {
    const value = Buffer.alloc(valueBytesUsual, 'v');
    const next = zipfOver(keys);
    let inserted = keys;
    return async (line) => {
      const kind = Math.random();
      const key = keyOf(next());
      if (kind < reads) return line.get(key);
      if (kind < reads + updates) return line.put(key, value);
      if (kind < reads + updates + inserts) return line.put(keyOf(inserted++), value);
      if (kind < reads + updates + inserts + scans) return line.range(key, 1 + Math.floor(Math.random() * 100));
      return (await line.get(key)) && line.put(key, value);
    };
  },
};
