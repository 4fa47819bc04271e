/** Commands of Redis 7.2 that are not supported yet. They get an error of their own. */
export const unsupportedCommands: ReadonlySet<string> = new Set(
  (
    'asking bgrewriteaof bgsave debug failover fcall fcall_ro lastsave lolwut migrate module monitor ' +
    'psync replconf replicaof restore-asking role save shutdown slaveof sync'
  ).split(' '),
);
