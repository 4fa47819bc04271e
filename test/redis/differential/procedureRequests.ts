// Requests for the commands that run like scripts. The keys `text` and `list` often have the wrong type.
import type { Reference } from './comparison.ts';
import { type Family, toolsOf } from './family.ts';

const bitmaps: Family = (random) => {
  const { one, int, maybe, some, either } = toolsOf(random);
  const key = (): string => one('a|a|b|x|x|y|list');
  const range = (): string => `${int(-30, 30)} ${int(-30, 60)} ${maybe(one('BIT|BIT|BYTE|odd'), 0.6)}`;
  const field = (): string =>
    `${one('i|u')}${one(`1|8|63|64|${int(1, 63)}|${int(1, 9)}`)} ${maybe('#', 0.2)}${int(0, 70)}`;
  const operand = (): string => one(`${int(-300, 300)}|${int(-9, 9)}|9223372036854775807|-4611686018427387904`);
  const operation = either(
    () => `GET ${field()}`,
    () => `${maybe(`OVERFLOW ${one('WRAP|SAT|FAIL')}`, 0.7)} ${one('SET|INCRBY')} ${field()} ${operand()}`,
  );
  return either(
    () => `SETBIT ${key()} ${int(-1, 100)} ${one('0|1|1|1|2')}`,
    () => `GETBIT ${key()} ${int(-1, 120)}`,
    () => `BITCOUNT ${key()} ${maybe(range(), 0.8)}`,
    () => `BITPOS ${key()} ${one('0|1')} ${one(`|${int(-9, 9)}|${range()}|${range()}`)}`,
    () => `BITOP ${one('AND|OR|XOR|NOT')} ${one('a|y')} ${some(3, key)}`,
    () => `${one('BITFIELD|BITFIELD|BITFIELD_RO')} ${key()} ${some(3, operation)}`,
    () => one(`GET ${key()}|GET ${key()}|DEL ${key()}|RPUSH list 1`),
  );
};

const hyperloglogs: Family = (random) => {
  const { one, int, some, either } = toolsOf(random);
  const key = (): string => one('a|a|b|x|x|y|text');
  return either(
    () => `PFADD ${key()} ${some(random.pick([1, 20, 900]), () => random.hex(int(1, 20)))}`,
    () => `PFADD ${key()} ${one('|1|2')}`,
    () => `PFCOUNT ${some(3, key)}`,
    () => `PFMERGE ${some(3, key)}`,
    () => one(`DEL ${key()}|STRLEN ${key()}|GETRANGE ${key()} 16 -1|SET text 1`),
  );
};

const places: Family = (random) => {
  const { one, int, maybe, some, either } = toolsOf(random);
  const key = () => one('a|x');
  const member = () => `m${int(0, 150)}`;
  const point = (): string => {
    const [longitude, latitude] = random.pick([
      [13, 52],
      [179, 0],
      [-70, -83],
    ] as const);
    const near = (degrees: number): string => (((degrees + 180 + 4 * random.fraction() - 2) % 360) - 180).toFixed(6);
    return `${near(longitude)} ${near(latitude)}`;
  };
  const size = (): number => int(0, random.pick([100, 400, 20_000]));
  const unit = (): string => one('km|km|mi|ft|m');
  const order = (): string => `${maybe(one('ASC|DESC'))} ${maybe(`COUNT ${int(1, 5)} ${maybe('ANY')}`)}`;
  const options = (): string => `${order()} ${maybe('WITHDIST')} ${maybe('WITHHASH')} ${maybe('WITHCOORD')}`;
  const search = (): string =>
    `${one(`FROMMEMBER ${member()}|FROMLONLAT ${point()}`)} ${one(`BYRADIUS|BYBOX ${size()}`)} ${size()} ${unit()}`;
  return either(
    () => `GEOADD ${key()} ${maybe(one('NX|XX|CH'))} ${some(20, () => `${point()} ${member()}`)}`,
    () => `${one('GEOPOS|GEOHASH|ZMSCORE')} ${key()} ${some(3, member)}`,
    () => `GEODIST ${key()} ${member()} ${member()} ${maybe(unit())}`,
    () => `GEOSEARCH ${key()} ${search()} ${options()}`,
    () => `GEOSEARCHSTORE y ${key()} ${search()} ${order()}`,
    () => `GEORADIUS${maybe('_RO')} ${key()} ${point()} ${size()} ${unit()} ${options()} ${maybe('STORE y', 0.1)}`,
    () => `GEORADIUSBYMEMBER${maybe('_RO')} ${key()} ${member()} ${size()} ${unit()} ${options()}`,
    () => 'ZRANGE y 0 -1 WITHSCORES',
  );
};

const sorting: Family = (random) => {
  const { one, int, maybe, some, either } = toolsOf(random);
  const limit = (): string => maybe(`LIMIT ${int(-1, 6)} ${int(-1, 6)}`);
  const gets = (): string => maybe(some(2, () => `GET ${one('#|w*|h*->f|h*->|none')}`));
  const rest = (): string => `${limit()} ${gets()} ${maybe('DESC')} ${maybe('STORE y', 0.2)}`;
  return either(
    () => one(`RPUSH list ${int(0, 12)}|SADD set ${int(0, 12)}|ZADD zset ${int(0, 5)} ${int(0, 12)}`),
    () => one(`SET w${int(0, 12)} ${int(-9, 9) / 2}|HSET h${int(0, 12)} f ${int(0, 5)}|LRANGE y 0 -1`),
    () => `SORT${maybe('_RO')} ${one('list|set|zset|none|w1')} ${one('|ALPHA|BY w*|BY h*->f')} ${rest()}`,
    () => `SORT ${one('list|zset')} BY nosort ${rest()}`,
    () => `SET ${one('a|x')} ${random.hex(int(1, 30))}`,
    () => `LCS a ${one('x|x|x|none|list')} ${one('|LEN|IDX|IDX WITHMATCHLEN|IDX MINMATCHLEN 2')}`,
  );
};

const functions: Family = (random) => {
  const { one, int, maybe, either } = toolsOf(random);
  const bodies = [
    "return redis.call('incrby', keys[1], args[1])",
    "return {redis.call('get', keys[1]), #keys, args[1]}",
    "redis.call('set', keys[1], args[1]) return redis.pcall('lpush', keys[1], 1)",
    "return redis.call('get', keys[1]) + nil",
    "return redis.error_reply('MINE ' .. args[1])",
  ];
  const registration = (): string => {
    const name = one('f|g|h');
    const callback = `function(keys, args) ${random.pick(bodies)} end`;
    const named = `{function_name='${name}', callback=${callback}, flags={${maybe("'no-writes'")}}, description='d'}`;
    return `redis.register_function${one(`('${name}', ${callback})|${named}`)}`;
  };
  const code = (): string => {
    const first = random.chance(0.9) ? `#!lua name=${one('one|two')}` : one('#!lua|#!js name=one|#!lua name=a-b|--');
    return `${first}<nl>${maybe(registration(), 0.95)}`.replaceAll(' ', '<sp>');
  };

  const call = (): string =>
    `FCALL${maybe('_RO', 0.2)} ${one('f|g|h|F')} ${one('1|1|1|2|x')} ${one('a|x')} ${int(0, 9)}`;
  const management = either(
    () => `FUNCTION LOAD ${maybe('REPLACE', 0.7)} ${code()}`,
    () => `FUNCTION LOAD ${code()}`,
    () => `FUNCTION ${one(`DELETE ${one('one|two')}|STATS|LIST LIBRARYNAME ${one('o*|TWO')} ${maybe('WITHCODE')}`)}`,
  );
  return () => (random.chance(0.1) ? management() : call());
};

export const families: Readonly<Record<string, Family>> = { bitmaps, hyperloglogs, places, sorting, functions };

/** Redis 8 writes coordinates with fewer digits, and checks the arguments of bitmap commands in another order. */
export function referenceOf(family: string): Reference {
  return family === 'bitmaps' || family === 'places' ? 'debian' : 'current';
}
