import { type Bytes, encode, type Key } from '../../../foundation/base/index.ts';
import type { Element } from '../collections/collectionCommand.ts';
import type { StreamId } from './streamId.ts';
import {
  consumerRecord,
  delimited,
  entryFields,
  groupRecord,
  type PendingRecord,
  pendingRecord,
  streamRowPrefixes as prefixes,
  splitDelimited,
  streamHeader,
  streamRecordOf,
} from './streamRecords.ts';

/** A row of a stream without what follows from other rows, as backups and exports carry it. */
export type StreamItem =
  | { readonly kind: 'entry'; readonly id: StreamId; readonly fields: readonly Bytes[] }
  | {
      readonly kind: 'header';
      readonly lastId: StreamId;
      readonly maxDeletedId: StreamId;
      readonly entriesAdded: number;
    }
  | { readonly kind: 'group'; readonly group: Key; readonly lastId: StreamId; readonly entriesRead: number | undefined }
  | { readonly kind: 'consumer'; readonly group: Key; readonly consumer: Key }
  | ({ readonly kind: 'pending'; readonly group: Key; readonly id: StreamId } & PendingRecord);

/** Decodes a row that is not part of an index. */
export function itemOfElement({ name, value }: Element): StreamItem {
  const prefix = name[0];
  const rest = name.slice(1);
  if (prefix === prefixes.entry) return { kind: 'entry', id: rest, fields: streamRecordOf(entryFields, value) };
  if (prefix === prefixes.header) return { kind: 'header', ...streamRecordOf(streamHeader, value) };
  if (prefix === prefixes.group) return { kind: 'group', group: rest, ...streamRecordOf(groupRecord, value) };

  const [group, last] = splitDelimited(rest);
  if (prefix === prefixes.consumer) return { kind: 'consumer', group, consumer: last };
  return { kind: 'pending', group, id: last, ...streamRecordOf(pendingRecord, value) };
}

/** The reverse of `itemOfElement`. The counters in the row are 0, so it must not be stored as it is. */
export function elementOfItem(item: StreamItem): Element {
  const [name, value] = rowOfItem(item);
  return { name: prefixes[item.kind] + name, value };
}

function rowOfItem(item: StreamItem): readonly [Key, Bytes] {
  switch (item.kind) {
    case 'entry':
      return [item.id, encode(entryFields, item.fields)];
    case 'header':
      return ['', encode(streamHeader, { ...item, length: 0, groupCount: 0 })];
    case 'group':
      return [item.group, encode(groupRecord, { ...item, pendingCount: 0, consumerCount: 0 })];
    case 'consumer':
      return [
        delimited(item.group) + item.consumer,
        encode(consumerRecord, { seenMs: 0, activeMs: undefined, pendingCount: 0 }),
      ];
    case 'pending':
      return [delimited(item.group) + item.id, encode(pendingRecord, item)];
  }
}
