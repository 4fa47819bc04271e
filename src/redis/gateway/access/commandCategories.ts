import type { CommandEntry } from '../commandEntry.ts';
import type { Request } from '../protocol/request.ts';

const ofGroup: Readonly<Record<string, string>> = {
  generic: 'keyspace',
  string: 'string',
  list: 'list',
  set: 'set',
  'sorted-set': 'sortedset',
  hash: 'hash',
  stream: 'stream',
  bitmap: 'bitmap',
  hyperloglog: 'hyperloglog',
  geo: 'geo',
  connection: 'connection',
  transactions: 'transaction',
  pubsub: 'pubsub',
  scripting: 'scripting',
};

/** Commands whose categories in Redis do not follow from their group and flags. */
const special: Readonly<Record<string, readonly string[]>> = {
  keys: ['keyspace', 'read', 'slow', 'dangerous'],
  dbsize: ['keyspace', 'read', 'fast'],
  flushall: ['keyspace', 'write', 'slow', 'dangerous'],
  flushdb: ['keyspace', 'write', 'slow', 'dangerous'],
  swapdb: ['keyspace', 'write', 'fast', 'dangerous'],
  sort: ['write', 'set', 'sortedset', 'list', 'slow', 'dangerous'],
  sort_ro: ['read', 'set', 'sortedset', 'list', 'slow', 'dangerous'],
  wait: ['slow', 'connection'],
  waitaof: ['slow', 'connection'],
  restore: ['keyspace', 'write', 'slow', 'dangerous'],
  eval_ro: ['slow', 'scripting'],
  evalsha_ro: ['slow', 'scripting'],
  'function|load': ['write', 'slow', 'scripting'],
  'function|restore': ['write', 'slow', 'scripting'],
  'function|delete': ['write', 'slow', 'scripting'],
  'function|flush': ['write', 'slow', 'scripting'],
  role: ['admin', 'fast', 'dangerous'],
  lastsave: ['admin', 'fast', 'dangerous'],
  info: ['slow', 'dangerous'],
  command: ['slow', 'connection'],
  readonly: ['fast', 'connection'],
  readwrite: ['fast', 'connection'],
  'client|kill': ['admin', 'slow', 'dangerous', 'connection'],
  'client|list': ['admin', 'slow', 'dangerous', 'connection'],
  'client|unblock': ['admin', 'slow', 'dangerous', 'connection'],
  'client|pause': ['admin', 'slow', 'dangerous', 'connection'],
  'client|unpause': ['admin', 'slow', 'dangerous', 'connection'],
  'client|no-evict': ['admin', 'slow', 'dangerous', 'connection'],
  'acl|cat': ['slow'],
  'acl|genpass': ['slow'],
  'acl|whoami': ['slow'],
  'selfman|range': ['read', 'slow'],
  'selfman|outcome': ['connection', 'slow'],
  'selfman|call': ['connection', 'slow'],
  'selfman|stale': ['connection', 'fast'],
  'selfman|order': ['connection', 'fast'],
  'selfman|eventual': ['connection', 'fast'],
};

/** Commands with subcommands, which rules name one by one: `config|get`. */
const families = new Set([
  'acl',
  'client',
  'command',
  'config',
  'function',
  'latency',
  'memory',
  'module',
  'object',
  'pubsub',
  'script',
  'selfman',
  'slowlog',
  'xgroup',
  'xinfo',
]);

/** The name of a command in rules. `part` is its second word. */
export function ruleNameOf({ name }: CommandEntry, part: string): string {
  return part !== '' && families.has(name) ? `${name}|${part}` : name;
}

/** The second word of a request if it is a subcommand, else an empty text. */
export function subcommandOf({ name }: CommandEntry, request: Request): string {
  return families.has(name) && request.count > 1 ? request.word(1) : '';
}

/** The categories of a command in rules such as `+@read`. */
export function categoriesOf({ name, group, flags }: CommandEntry, part = ''): readonly string[] {
  const known = special[`${name}|${part}`] ?? special[name];
  if (known !== undefined) return known;
  const isAdmin = flags.includes('admin');
  return [
    ...(flags.includes('write') ? ['write'] : []),
    ...(flags.includes('readonly') ? ['read'] : []),
    ...(isAdmin ? ['admin', 'dangerous'] : []),
    ...(flags.includes('blocking') ? ['blocking'] : []),
    flags.includes('fast') ? 'fast' : 'slow',
    ...(ofGroup[group] === undefined ? [] : [ofGroup[group]]),
  ];
}

/** All categories, in the order of Redis. */
export const categories = (
  'keyspace read write set sortedset list hash string bitmap hyperloglog geo stream pubsub admin fast slow blocking ' +
  'dangerous connection transaction scripting'
).split(' ');
