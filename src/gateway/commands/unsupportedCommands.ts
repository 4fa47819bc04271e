/** Commands of Redis 7.2 that are not supported yet. They get an error of their own. */
export const unsupportedCommands: ReadonlySet<string> = new Set(
  (
    'asking bgrewriteaof bgsave bitcount bitfield bitfield_ro bitop bitpos debug dump ' +
    'failover fcall fcall_ro geoadd geodist geohash geopos georadius georadius_ro ' +
    'georadiusbymember georadiusbymember_ro geosearch geosearchstore getbit lastsave lcs lolwut memory migrate ' +
    'module monitor object pfadd pfcount pfdebug pfmerge pfselftest psync ' +
    'randomkey replconf replicaof restore restore-asking role save setbit ' +
    'shutdown slaveof sort sort_ro sync ' +
    'wait waitaof'
  ).split(' '),
);
