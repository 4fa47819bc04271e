import { type GroupRecord, lowestId, type StreamHeader, type StreamId } from '../../command/index.ts';
import type { Stream } from './stream.ts';

/** The header of a stream with the id of its first entry, which is 0-0 if it is empty. */
export interface Extent extends StreamHeader {
  readonly firstId: StreamId;
}

export function extentOf(stream: Stream): Extent {
  return { ...stream.header, firstId: stream.edge(false)?.id ?? lowestId };
}

/** The counter of a group after it has read the entry with this id. */
export function entriesReadAfter(extent: Extent, before: number | undefined, id: StreamId): number | undefined {
  return before !== undefined && !hasGapFrom(extent, id) ? before + 1 : ordinalOf(extent, id);
}

/** The number of entries that a group has not read. Undefined if deletions make it unknown. */
export function lagOf(extent: Extent, { lastId, entriesRead }: GroupRecord): number | undefined {
  if (extent.entriesAdded === 0) return 0;
  const read = entriesRead !== undefined && !hasGapFrom(extent, lastId) ? entriesRead : ordinalOf(extent, lastId);
  return read === undefined ? undefined : extent.entriesAdded - read;
}

/** Whether an entry at or after this id was deleted from the middle of the stream. */
function hasGapFrom({ length, maxDeletedId, firstId }: Extent, id: StreamId): boolean {
  return length > 0 && maxDeletedId >= firstId && maxDeletedId >= id;
}

/** How many entries were ever added up to this id. It is known only at the ends of the stream. */
function ordinalOf({ entriesAdded, length, lastId, firstId, maxDeletedId }: Extent, id: StreamId): number | undefined {
  if (entriesAdded === 0 || id === lastId || (length === 0 && id < lastId)) return entriesAdded;
  if (id > firstId || maxDeletedId >= firstId) return undefined;
  return entriesAdded - length + (id === firstId ? 1 : 0);
}
