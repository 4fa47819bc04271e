/** Commands of Redis 7.2 that are not supported yet. They get an error of their own. */
export const unsupportedCommands: ReadonlySet<string> = new Set(
  (
    'asking bgrewriteaof bgsave bitcount bitfield bitfield_ro bitop bitpos debug dump eval eval_ro evalsha ' +
    'evalsha_ro failover fcall fcall_ro geoadd geodist geohash geopos georadius georadius_ro ' +
    'georadiusbymember georadiusbymember_ro geosearch geosearchstore getbit lastsave lcs lolwut memory migrate ' +
    'module monitor move object pfadd pfcount pfdebug pfmerge pfselftest psync ' +
    'randomkey replconf replicaof restore restore-asking role save script setbit ' +
    'shutdown slaveof sort sort_ro swapdb sync ' +
    'wait waitaof'
  ).split(' '),
);
