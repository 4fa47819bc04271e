/** Tests that have no tag by which the suite could skip them. */
export const leftOut = [
  // Encodings: the size of the nodes of a stream.
  'XADD with LIMIT consecutive calls',
  'XTRIM with LIMIT delete entries no more than limit',
  // Encodings: the order of the fields of a ziplist.
  'Hash ziplist of various encodings',
  'Hash ziplist of various encodings - sanitize dump',
  // Replication.
  'not enough good replicas',
  // SCRIPT KILL and the reply BUSY: here a script ends by itself.
  'Timedout read-only scripts can be killed by SCRIPT KILL',
  'Timedout read-only scripts can be killed by SCRIPT KILL even when use pcall',
  'Timedout script does not cause a false dead client',
  'Timedout script link is still usable after Lua returns',
  'Timedout scripts and unblocked command',
  "Timedout scripts that modified data can't be killed by SCRIPT KILL",
  'SHUTDOWN NOSAVE can kill a timedout script anyway',
  'MULTI and script timeout',
  'EXEC and script timeout',
  'MULTI-EXEC body and script timeout',
  'just EXEC and script timeout',
  'FUNCTION - test function kill',
  'FUNCTION - test script kill not working on function',
  'FUNCTION - test function kill not working on eval',
];

/** The tests of Redis 7.0 that fail, by the reason. */
export const differences: Readonly<Record<string, readonly string[]>> = {
  'As in Redis 7.2, a blocking command in a script is allowed and does not wait': [
    ...['blpop', 'brpop', 'brpoplpush', 'blmove', 'bzpopmin', 'bzpopmax'].map(
      (name) => `EVAL - Scripts can't run ${name} command`,
    ),
  ],
  'As in Redis 7.2, the reader gets NOGROUP or WRONGTYPE, not UNBLOCKED': [
    'Blocking XREADGROUP: key deleted',
    'Blocking XREADGROUP: key type changed with SET',
    'Blocking XREADGROUP: key type changed with transaction',
    'Blocking XREADGROUP: flushed DB',
  ],
  'RESTORE does not estimate the counter entries-read for a payload of Redis 6': [
    'Loading from legacy (Redis <= v6.2.x, rdb_ver < 10) persistence',
  ],
  'The script needs more than 250 ms': ['EVAL - cmsgpack pack/unpack smoke test'],
  'Only a system with TLS has users': ['Script ACL check'],
  'As in Redis 7.2, a score has the fewest digits that identify it, not 17': ['ZSCORE', 'ZMSCORE'].flatMap((name) => [
    `${name} - listpack`,
    `${name} - skiplist`,
  ]),
  'The main chunk of a library has the globals of its functions, so the errors for its misuse have other texts': [
    ...['math.random', 'redis.call', 'redis.setresp', 'redis.set_repl'].map(
      (name) => `LIBRARIES - ${name} from function load`,
    ),
    'LIBRARIES - malicious access test',
    'LIBRARIES - register function inside a function',
    'FUNCTION - test getmetatable on script load',
  ],
  'Nothing is evicted': ['Keyspace notifications: evicted events'],
  'INFO does not count changes since a save': ['SETBIT/BITFIELD only increase dirty when the value changed'],
  'PFCOUNT is a read, and does not cache its result in the value': ['PFADD / PFCOUNT cache invalidation works'],
};
