import type { Role } from '../../../src/redis/gateway/index.ts';

/** A valid request for one command. `K` stands for keys. */
export interface RedisRequest {
  readonly name: string;
  readonly words: readonly string[];
  readonly role: Role;
  readonly needsAllKeys: boolean;
}

/** By the lowest role that may run them: arguments, and the commands that take these. `a|b` is a subcommand. */
const table: Readonly<Record<Role, Readonly<Record<string, string>>>> = {
  read: {
    '': 'acl|whoami client|getname client|getredir client|id client|info client|list lolwut client|trackinginfo command|count command|list dbsize discard exec hello info multi ping pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub punsubscribe quit randomkey readonly readwrite reset sunsubscribe time unsubscribe unwatch',
    K: 'dump exists expiretime get hgetall hkeys hlen hrandfield hvals llen memory|usage mget object|encoding object|freq object|idletime object|refcount pexpiretime pttl scard sdiff sinter smembers srandmember strlen sunion touch ttl type watch xinfo|groups xinfo|stream xlen zcard zrandmember',
    'K x':
      'hexists hget hmget hstrlen lpos sismember smismember xinfo|consumers xpending zmscore zrank zrevrank zscore',
    'K 0': 'bitpos getbit hscan lindex sscan zscan',
    'K 0 -1': 'bitcount',
    'K GET u8 0': 'bitfield_ro',
    'K x y': 'geodist geohash geopos',
    'K 0 0 1 m': 'georadius_ro',
    'K x 1 m': 'georadiusbymember_ro',
    'K FROMLONLAT 0 0 BYRADIUS 1 m': 'geosearch',
    'K K2': 'lcs pfcount',
    '0 0': 'wait',
    '0 0 0': 'waitaof',
    'K 0 1': 'getrange lrange substr zcount zrange zrangebyscore zrevrange zrevrangebyscore',
    'K - +': 'xrange xrevrange zlexcount zrangebylex zrevrangebylex',
    'STREAMS K 0': 'xread',
    '1 K': 'sintercard zdiff zinter zintercard zunion',
    'K Kz': 'selfman|range',
    '0': 'select selfman|stale',
    '0 COUNT 1000': 'scan',
    'return 1 K': 'eval_ro',
    'f 1 K': 'fcall_ro',
    'K FIELDS 1 x': 'hexpiretime hpexpiretime hpttl httl',
    '63143b6f8007b98c53ca2149822777b3566f9241 1 K': 'evalsha_ro',
    x: 'client|setname echo psubscribe ssubscribe subscribe',
    get: 'command|docs command|info',
    'get x': 'command|getkeys',
    on: 'client|no-touch client|reply',
    '999999': 'client|unblock',
    all: 'selfman|order',
    off: 'client|tracking selfman|eventual',
    'lib-name x': 'client|setinfo',
    'USER secret': 'auth',
    '1.a-1': 'selfman|outcome',
    // The handshake of the client. src/redis/gateway/calls/planCall.test.ts has its commands.
    '\x01': 'selfman|call',
  },
  write: {
    K: 'decr del getdel getex incr lpop persist rpop spop unlink zpopmax zpopmin',
    'K 1':
      'append decrby expire expireat getset hdel incrby incrbyfloat lpush lpushx move mset msetnx pexpire pexpireat rpush rpushx sadd set setnx srem xdel xgroup|destroy xsetid zrem',
    'K 1 1':
      'hincrby hincrbyfloat hmset hset hsetnx lrem lset ltrim psetex setex setrange xack xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|setid zadd zincrby zremrangebyrank zremrangebyscore',
    'K 0 1': 'setbit',
    'K SET u8 0 1': 'bitfield',
    'OR K K2': 'bitop',
    'K x': 'pfadd',
    'K 0 0 x': 'geoadd',
    'K 0 0 1 m STORE K2': 'georadius',
    'K x 1 m STORE K2': 'georadiusbymember',
    'K K2 FROMLONLAT 0 0 BYRADIUS 1 m': 'geosearchstore',
    'K 0.01': 'blpop brpop bzpopmax bzpopmin',
    'K K2': 'copy pfmerge rename renamenx rpoplpush sdiffstore sinterstore sunionstore',
    'K K2 0.01': 'brpoplpush smove',
    'K K2 0 1': 'zrangestore',
    'K K2 LEFT LEFT': 'lmove',
    'K K2 LEFT LEFT 0.01': 'blmove',
    'K 1 K2': 'zdiffstore zinterstore zunionstore',
    'K 1 1 1 1': 'xautoclaim xclaim',
    'K * x x': 'xadd',
    'K MAXLEN 1': 'xtrim',
    'GROUP x x STREAMS K >': 'xreadgroup',
    'x x': 'publish spublish',
    'return 1 K': 'eval',
    'f 1 K': 'fcall',
    library: 'function|delete function|load function|restore',
    'K FIELDS 1 x': 'hgetdel hgetex hpersist',
    'K FIELDS 1 x 1': 'hsetex',
    'K 1 FIELDS 1 x': 'hexpire hexpireat hpexpire hpexpireat',
    '63143b6f8007b98c53ca2149822777b3566f9241 1 K': 'evalsha',
    return: 'script|load script|exists',
    '': 'function|dump function|flush function|kill function|list function|stats script|flush script|kill',
    no: 'script|debug',
    'K - +': 'zremrangebylex',
    'K BEFORE x x': 'linsert',
    '1 K LEFT': 'lmpop',
    '1 K MIN': 'zmpop',
    '0.01 1 K LEFT': 'blmpop',
    '0.01 1 K MIN': 'bzmpop',
  },
  operate: {
    '*': 'keys',
    '': 'flushall flushdb',
    '1 1': 'swapdb',
    'K 0 x': 'restore',
    'K STORE K2': 'sort',
    K: 'sort_ro',
  },
  admin: {
    '': 'acl|cat acl|genpass acl|list acl|load acl|save acl|users bgrewriteaof bgsave lastsave module|list monitor role save client|unpause config|resetstat latency|histogram latency|latest latency|reset pfselftest slowlog|get slowlog|len slowlog|reset',
    other: 'acl|deluser acl|getuser acl|setuser config|get latency|history',
    'ENCODING K': 'pfdebug',
    '0': 'client|pause',
    'read get x': 'acl|dryrun',
    'ID 999999': 'client|kill',
    on: 'client|no-evict',
    'timeout 0': 'config|set',
  },
};

export const redisRequests: readonly RedisRequest[] = Object.entries(table).flatMap(([role, groups]) =>
  Object.entries(groups).flatMap(([rest, names]) =>
    names.split(' ').map((name) => ({
      name,
      words: [...name.split('|'), ...rest.split(' ').filter((word) => word !== '')],
      role: role as Role,
      needsAllKeys: /^flush|^function\|(delete|flush|load|restore)/.test(name),
    })),
  ),
);
