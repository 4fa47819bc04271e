/** Commands of Redis 7.2 that are not supported yet. They get an error of their own. */
export const unsupportedCommands: ReadonlySet<string> = new Set(
  'asking debug failover migrate psync replconf replicaof restore-asking shutdown slaveof sync'.split(' '),
);
