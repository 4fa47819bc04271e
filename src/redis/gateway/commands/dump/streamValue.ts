import { type Bytes, emptyBytes, encode, type Key } from '../../../../foundation/base/index.ts';
import {
  type ConsumerRecord,
  consumerRecord,
  delimited,
  type Element,
  entryFields,
  groupRecord,
  type PendingRecord,
  pendingRecord,
  streamRowPrefixes as prefixes,
  type StreamId,
  splitDelimited,
  streamHeader,
  streamRecordOf,
} from '../../../../store/command/index.ts';

/** A whole stream, without its counters and indexes. */
export interface StreamValue {
  readonly entries: readonly Entry[];
  readonly lastId: StreamId;
  readonly maxDeletedId: StreamId;
  readonly entriesAdded: number;
  readonly groups: ReadonlyMap<Key, Group>;
}

export interface Entry {
  readonly id: StreamId;
  /** Each field is followed by its value. */
  readonly fields: readonly Bytes[];
}

export interface Group {
  readonly lastId: StreamId;
  readonly entriesRead: number | undefined;
  readonly consumers: Map<Key, Omit<ConsumerRecord, 'pendingCount'>>;
  readonly pending: Map<StreamId, PendingRecord>;
}

/** The stream in the rows of a `contents` answer, which are in order. */
export function streamOfRows(rows: readonly Element[]): StreamValue {
  const entries: Entry[] = [];
  const groups = new Map<Key, Group>();
  for (const { name, value } of rows) {
    const prefix = name[0];
    const rest = name.slice(1);
    if (prefix === prefixes.entry) entries.push({ id: rest, fields: streamRecordOf(entryFields, value) });
    if (prefix === prefixes.group)
      groups.set(rest, { ...streamRecordOf(groupRecord, value), consumers: new Map(), pending: new Map() });
    if (prefix !== prefixes.consumer && prefix !== prefixes.pending) continue;

    const [group, last] = splitDelimited(rest);
    if (prefix === prefixes.consumer) groups.get(group)!.consumers.set(last, streamRecordOf(consumerRecord, value));
    else groups.get(group)!.pending.set(last, streamRecordOf(pendingRecord, value));
  }

  const header = streamRecordOf(streamHeader, rows.find(({ name }) => name === prefixes.header)!.value);
  return { ...header, entries, groups };
}

/** The rows for `replace`, with counters that equal them (STREAM-3). */
export function rowsOfStream(stream: StreamValue): Element[] {
  const { entries, groups } = stream;
  const header = encode(streamHeader, { ...stream, length: entries.length, groupCount: groups.size });
  return [
    ...entries.map(({ id, fields }) => ({ name: prefixes.entry + id, value: encode(entryFields, fields) })),
    { name: prefixes.header, value: header },
    ...[...groups].flatMap(([name, group]) => rowsOfGroup(name, group)),
  ];
}

function rowsOfGroup(name: Key, group: Group): Element[] {
  const scope = delimited(name);
  const owned = idsByConsumer(group);
  const record = { ...group, pendingCount: group.pending.size, consumerCount: group.consumers.size };
  const rows = [{ name: prefixes.group + name, value: encode(groupRecord, record) }];

  for (const [consumer, times] of group.consumers) {
    const value = encode(consumerRecord, { ...times, pendingCount: owned.get(consumer)!.length });
    rows.push({ name: prefixes.consumer + scope + consumer, value });
  }

  for (const [id, pending] of group.pending) {
    rows.push({ name: prefixes.pending + scope + id, value: encode(pendingRecord, pending) });
    rows.push({ name: prefixes.owned + scope + delimited(pending.consumer) + id, value: emptyBytes });
  }

  return rows;
}

export function idsByConsumer({ consumers, pending }: Group): ReadonlyMap<Key, readonly StreamId[]> {
  const ids = new Map([...consumers.keys()].map((name) => [name, [] as StreamId[]]));
  for (const [id, { consumer }] of pending) ids.get(consumer)!.push(id);
  return ids;
}
