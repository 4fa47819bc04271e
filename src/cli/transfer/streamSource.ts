import { streamPageEntries } from '../../management/backup/lines/index.ts';
import type { RedisReply } from '../../redis/resp/index.ts';
import { idAfter, parseId, type StreamId, type StreamItem, textOfId } from '../../store/command/index.ts';
import { scanElementsMax } from '../core/limits.ts';
import type { Words } from './redisConnection.ts';

type Ask = (command: Words) => Promise<RedisReply | undefined>;

/**
 * Reads a stream of a running Redis in pages, in the order in which it can be written. Entries that are added after the
 * beginning are left out.
 */
export async function* streamPages(key: Buffer, ask: Ask): AsyncGenerator<StreamItem[]> {
  const info = fieldsOf(await ask(['XINFO', 'STREAM', key]));
  const groups = itemsOf(await ask(['XINFO', 'GROUPS', key])).map(fieldsOf);
  const lastId = idIn(info.get('last-generated-id'));
  const range = (from: string): Words => ['XRANGE', key, from, textOfId(lastId), 'COUNT', String(streamPageEntries)];
  for await (const page of pagesOf(range, ask))
    yield page.map(([id, fields]) => ({ kind: 'entry', id: idIn(id), fields: itemsOf(fields).map(bytesOf) }));

  // Redis has these counters from version 7 on.
  const entriesAdded = numberIn(info.get('entries-added')) ?? numberIn(info.get('length')) ?? 0;
  yield [{ kind: 'header', lastId, entriesAdded, maxDeletedId: idIn(info.get('max-deleted-entry-id')) }];

  const nameOf = (fields: ReadonlyMap<string, RedisReply>): Buffer => bytesOf(fields.get('name'));
  for (const fields of groups) {
    const name = nameOf(fields);
    const group = nameOf(fields).toString('latin1');
    yield [
      {
        kind: 'group',
        group,
        lastId: idIn(fields.get('last-delivered-id')),
        entriesRead: numberIn(fields.get('entries-read')),
      },
    ];

    const consumers = itemsOf(await ask(['XINFO', 'CONSUMERS', key, name])).map(fieldsOf);
    yield consumers.map((one) => ({ kind: 'consumer', group, consumer: nameOf(one).toString('latin1') }));
    for await (const page of pagesOf((from) => ['XPENDING', key, name, from, '+', String(scanElementsMax)], ask))
      yield page.map(([id, consumer, idleMs, deliveries]) => ({
        kind: 'pending',
        group,
        id: idIn(id),
        consumer: bytesOf(consumer).toString('latin1'),
        deliveredMs: Math.max(0, Date.now() - (numberIn(idleMs) ?? 0)),
        deliveries: numberIn(deliveries) ?? 1,
      }));
  }
}

/** The pages of a command whose reply is a list of lists that each begin with an id. */
async function* pagesOf(commandFrom: (id: string) => Words, ask: Ask): AsyncGenerator<(readonly RedisReply[])[]> {
  for (let from: StreamId | undefined = idIn(undefined); from !== undefined;) {
    const page: (readonly RedisReply[])[] = itemsOf(await ask(commandFrom(textOfId(from)))).map(itemsOf);
    if (page.length === 0) return;
    yield page;
    from = idAfter(idIn(page.at(-1)![0]));
  }
}

function itemsOf(reply: RedisReply | undefined): readonly RedisReply[] {
  return reply?.kind === 'list' ? reply.items : [];
}

function fieldsOf(reply: RedisReply | undefined): ReadonlyMap<string, RedisReply> {
  const items = itemsOf(reply);
  return new Map(items.flatMap((item, i) => (i % 2 === 1 ? [[bytesOf(items[i - 1]).toString(), item] as const] : [])));
}

function bytesOf(reply: RedisReply | undefined): Buffer {
  return reply?.kind === 'bulk' ? Buffer.from(reply.bytes) : Buffer.alloc(0);
}

function numberIn(reply: RedisReply | undefined): number | undefined {
  return reply?.kind === 'integer' ? Math.min(Number(reply.text), Number.MAX_SAFE_INTEGER) : undefined;
}

/** 0-0 if the reply is no id. */
function idIn(reply: RedisReply | undefined): StreamId {
  return parseId(bytesOf(reply).toString()) ?? parseId('0')!;
}
