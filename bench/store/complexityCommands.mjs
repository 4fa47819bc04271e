// The commands of `complexity.mjs`. A key ends with `@`, which stands for the size of its collection.

/** Constant or logarithmic in Redis, for a fixed number of returned elements. Commands joined by `; ` are timed together. */
const cheap = [
  ...['LLEN l@', 'LINDEX l@ N', 'LRANGE l@ 0 9', 'LRANGE l@ -9 -1', 'LPOS l@ 3', 'LSET l@ -2 v'],
  ...[
    'LINSERT l@ AFTER 3 new',
    'LREM l@ 1 new',
    'RPUSH l@ new',
    'LREM l@ -1 new',
    'LPUSH l@ v',
    'LPUSHX l@ v',
    'RPUSHX l@ v',
  ],
  ...['LPOP l@', 'RPOP l@', 'BLPOP l@ 1', 'BRPOP l@ 1', 'LMPOP 1 l@ LEFT', 'BLMPOP 1 1 l@ LEFT', 'LTRIM l@ 1 -2'],
  ...['LMOVE l@ l@ LEFT RIGHT', 'BLMOVE l@ l@ LEFT RIGHT 1', 'RPOPLPUSH l@ l@', 'BRPOPLPUSH l@ l@ 1'],
  ...[
    'SCARD s@',
    'SISMEMBER s@ N',
    'SMISMEMBER s@ N M',
    'SRANDMEMBER s@',
    'SSCAN s@ N',
    'SADD s@ E',
    'SREM s@ N',
    'SPOP s@',
  ],
  ...['SMOVE s@ moved@ N', 'SINTER s@ few', 'SINTERCARD 2 s@ few', 'SINTERSTORE to s@ few', 'SDIFF few s@'],
  ...['HLEN h@', 'HGET h@ N', 'HMGET h@ N M', 'HEXISTS h@ N', 'HSTRLEN h@ N', 'HRANDFIELD h@', 'HSCAN h@ N'],
  ...['HSET h@ N 1', 'HSETNX h@ E 1', 'HINCRBY h@ N 1', 'HINCRBYFLOAT h@ N 1', 'HDEL h@ N'],
  ...[
    'ZLEXCOUNT lex@ [1 (9',
    'ZRANGEBYLEX lex@ - + LIMIT N 9',
    'ZREVRANGEBYLEX lex@ + - LIMIT N 9',
    'ZREMRANGEBYLEX lex@ [N [N',
  ],
  ...[
    'ZCARD z@',
    'ZSCORE z@ N',
    'ZMSCORE z@ N M',
    'ZRANK z@ N',
    'ZREVRANK z@ N',
    'ZCOUNT z@ N +inf',
    'ZRANDMEMBER z@',
    'ZSCAN z@ N',
  ],
  ...[
    'ZRANGE z@ N M',
    'ZREVRANGE z@ N M',
    'ZRANGEBYSCORE z@ N M',
    'ZREVRANGEBYSCORE z@ +inf -inf LIMIT N 9',
    'ZRANGESTORE to z@ N M',
  ],
  ...[
    'GEOPOS z@ N',
    'GEOHASH z@ N',
    'GEODIST z@ N M',
    'GEOADD z@ 13.T 52 E',
    'GEOSEARCH z@ FROMLONLAT 13.5 52 BYRADIUS 1 km',
  ],
  ...[
    'ZINTER 2 z@ few',
    'ZINTERCARD 2 z@ few',
    'ZINTERSTORE to 2 z@ few',
    'ZDIFF 2 few z@',
    'ZADD z@ N newT',
    'ZINCRBY z@ 500 N',
    'ZREM z@ N',
  ],
  ...['ZPOPMIN z@', 'ZPOPMAX z@', 'BZPOPMIN z@ 1', 'BZPOPMAX z@ 1', 'ZMPOP 1 z@ MIN', 'BZMPOP 1 1 z@ MAX'],
  ...['ZREMRANGEBYRANK z@ N N', 'ZREMRANGEBYSCORE z@ N N'],
  ...['XLEN x@', 'XRANGE x@ N + COUNT 9', 'XREVRANGE x@ N - COUNT 9', 'XREAD COUNT 9 STREAMS x@ N', 'XADD x@ E f v'],
  ...[
    'XINFO STREAM x@',
    'XINFO GROUPS x@',
    'XINFO CONSUMERS x@ g',
    'XPENDING x@ g',
    'XPENDING x@ g N + 9',
    'XPENDING x@ g N + 9 c',
  ],
  ...[
    'XREADGROUP GROUP g c COUNT 1 STREAMS x@ >',
    'XREADGROUP GROUP g c COUNT 1 STREAMS x@ N',
    'XCLAIM x@ g d 0 N',
    'XAUTOCLAIM x@ g d 0 N COUNT 1',
  ],
  ...['XACK x@ g N', 'XDEL x@ N', 'XTRIM x@ MINID T', 'XSETID x@ 9E', 'XGROUP CREATE x@ gT 0', 'XGROUP SETID x@ gT N'],
  ...['XGROUP CREATECONSUMER x@ g cT', 'XGROUP DELCONSUMER x@ g cT', 'XGROUP DESTROY x@ gT'],
  ...[
    'TYPE z@',
    'EXISTS z@',
    'TOUCH z@',
    'EXPIRE z@ 9E',
    'TTL z@',
    'PERSIST z@',
    'OBJECT ENCODING z@',
    'MEMORY USAGE z@',
  ],
  ...['l', 's', 'h', 'z', 'x'].map((key) => `RENAME ${key}@ renamed; RENAMENX renamed ${key}@`),
];

const linear = [
  ...[
    'LPOS l@ none',
    'LRANGE l@ 0 -1',
    'LINSERT l@ AFTER H new',
    'LREM l@ 0 new',
    'SORT l@ ALPHA LIMIT 0 9',
    'LTRIM l@ H -1',
  ],
  ...[
    'SMEMBERS s@',
    'SUNIONSTORE to@ s@ few',
    'HGETALL h@',
    'COPY h@ to@ REPLACE',
    'ZRANGE z@ 0 -1',
    'ZUNIONSTORE to@ 2 z@ few',
  ],
  ...['ZREMRANGEBYRANK z@ 0 H', 'XGROUP DESTROY x@ g', 'XTRIM x@ MAXLEN H', 'DEL l@ s@ h@ z@ lex@ x@ to@'],
];

function commandOf(name) {
  const linesOf = (size, turn) => {
    const element = Math.floor(Math.random() * size);
    const values = { N: element, M: element + 9, T: turn, E: size + 1 + turn, H: size / 2 };
    const filled = name.replaceAll('@', size).replace(/(?<![A-Z])[NMTEH](?![A-Z])/g, (letter) => values[letter]);
    return filled.split('; ');
  };
  return { name: name.replaceAll('@', ''), linesOf };
}

export const cheapCommands = cheap.map(commandOf);
export const linearCommands = linear.map(commandOf);

export const keysOf = (size) => ['l', 's', 'h', 'z', 'lex', 'x'].map((key) => key + size);

/** The commands that create collections of this size. All entries of the stream are pending. */
export function* fillingOf(size) {
  const batch = 2_000;
  const addEntries = "table.foreach(ARGV,function(_,id)redis.call('XADD',KEYS[1],id,'f','v')end)";
  const fillers = [
    [`RPUSH l${size}`, (i) => i],
    [`SADD s${size}`, (i) => i],
    [`HSET h${size}`, (i) => `${i} 1`],
    [`ZADD z${size}`, (i) => `${i} ${i}`],
    [`ZADD lex${size}`, (i) => `0 ${i}`],
    [`EVAL ${addEntries} 1 x${size}`, (i) => i + 1],
  ];
  for (const [start, wordsOf] of fillers)
    for (let at = 0; at < size; at += batch)
      yield `${start} ${Array.from({ length: batch }, (_, i) => wordsOf(at + i)).join(' ')}`;

  yield 'SADD few 1 20 300 4000 none';
  yield `XGROUP CREATE x${size} g 0`;
  for (let at = 0; at < size; at += batch) yield `XREADGROUP GROUP g c COUNT ${batch} STREAMS x${size} >`;
}
