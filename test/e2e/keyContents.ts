import type { Redis } from 'ioredis';

/** The type and the whole value of a key, in a form that is the same for all servers. Bytes are Latin-1 text. */
export async function contentsOf(client: Redis, key: string | Buffer, hasReadCounts = true): Promise<unknown> {
  const type = await client.type(key);
  const read = async (command: string, ...words: (string | number)[]) =>
    plain(await client.callBuffer(command, key, ...words)) as string[];
  if (type === 'string') return { string: await read('GET') };
  if (type === 'list') return { list: await read('LRANGE', 0, -1) };
  if (type === 'set') return { set: (await read('SMEMBERS')).sort() };
  if (type === 'hash') return { hash: pairsOf(await read('HGETALL')).sort(([a], [b]) => (a < b ? -1 : 1)) };
  if (type === 'zset') {
    const members = pairsOf((await read('ZRANGE', 0, -1, 'WITHSCORES')).flat());
    return {
      zset: members.map(([member, score]) => [member, String(Number(String(score).replace('inf', 'Infinity')))]),
    };
  }
  return type === 'stream' ? streamOf(client, key, hasReadCounts) : type;
}

/** The expiry of each field of a hash, in the order of the names. */
export async function fieldExpiriesOf(client: Redis, key: string | Buffer): Promise<unknown> {
  if ((await client.type(key)) !== 'hash') return [];

  const names = (await client.hkeysBuffer(key)).sort(Buffer.compare);
  return client.call('HPEXPIRETIME', [key, 'FIELDS', names.length, ...names]);
}

async function streamOf(client: Redis, key: string | Buffer, hasReadCounts: boolean): Promise<unknown> {
  const info = pick(plain(await client.callBuffer('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)));
  const groups = (info.groups as unknown[]).map(pick).map((group) => ({
    ...selectFields(group, 'name', 'last-delivered-id', ...(hasReadCounts ? ['entries-read'] : [])),
    pending: (group.pending as unknown[][]).map(([id, consumer, , deliveries]) => [id, consumer, deliveries]),
    consumers: (group.consumers as unknown[]).map((consumer) => selectFields(pick(consumer), 'name', 'pel-count')),
  }));
  return {
    ...selectFields(info, 'length', 'last-generated-id', 'max-deleted-entry-id', 'entries-added', 'entries'),
    groups,
  };
}

function plain(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(plain);
  return Buffer.isBuffer(reply) ? reply.toString('latin1') : reply;
}

function pairsOf<T>(items: readonly T[]): [T, T][] {
  return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i]!, items[2 * i + 1]!]);
}

function pick(items: unknown): Record<string, unknown> {
  return Object.fromEntries(pairsOf(items as unknown[]));
}

function selectFields(fields: Record<string, unknown>, ...names: string[]): Record<string, unknown> {
  return Object.fromEntries(names.map((name) => [name, fields[name]]));
}
