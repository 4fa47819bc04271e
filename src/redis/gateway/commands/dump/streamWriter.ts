import { bytesEqual, bytesOfKey, type Writer } from '../../../../foundation/base/index.ts';
import { idPartMax, lowestId, msOfId, type StreamId, sequenceOfId } from '../../../../store/command/index.ts';
import { streamBlockEntries } from '../../../../store/state/index.ts';
import { listpackOf, type Packed } from './packedLists.ts';
import { writeLength, writeString } from './rdbWriter.ts';
import { sameFields } from './streamReader.ts';
import { type Entry, type Group, idsByConsumer, type StreamValue } from './streamValue.ts';

/** Writes revision 2, the newest that Redis 7.0 reads. */
export function writeStream(writer: Writer, stream: StreamValue): void {
  const { entries, lastId, maxDeletedId, entriesAdded, groups } = stream;
  writeLength(writer, Math.ceil(entries.length / streamBlockEntries));
  for (let at = 0; at < entries.length; at += streamBlockEntries) {
    writeString(writer, bytesOfKey(entries[at]!.id));
    writeString(writer, listpackOf(itemsOfNode(entries.slice(at, at + streamBlockEntries))));
  }

  writeLength(writer, entries.length);
  for (const id of [lastId, entries[0]?.id ?? lowestId, maxDeletedId]) writeId(writer, id);
  writeLength(writer, entriesAdded);
  writeLength(writer, groups.size);

  for (const [name, group] of groups) {
    writeString(writer, bytesOfKey(name));
    writeGroup(writer, group);
  }
}

function itemsOfNode(entries: readonly Entry[]): Packed[] {
  const base = entries[0]!;
  const ms = msOfId(base.id);
  const sequence = sequenceOfId(base.id);
  const names = base.fields.filter((_, i) => i % 2 === 0);

  const bodies = entries.flatMap(({ id, fields }) => {
    const isSame = fields.length === base.fields.length && names.every((name, i) => bytesEqual(name, fields[2 * i]!));
    const content = isSame ? fields.filter((_, i) => i % 2 === 1) : [fields.length / 2, ...fields];
    const items = [isSame ? sameFields : 0, msOfId(id) - ms, sequenceOfId(id) - sequence, ...content];
    return [...items, items.length];
  });

  return [entries.length, 0, names.length, ...names, 0, ...bodies];
}

function writeGroup(writer: Writer, group: Group): void {
  writeId(writer, group.lastId);
  writeLength(writer, group.entriesRead ?? idPartMax);
  writeLength(writer, group.pending.size);
  for (const [id, { deliveredMs, deliveries }] of group.pending) {
    writer.raw(bytesOfKey(id));
    writer.i64(BigInt(Math.floor(deliveredMs)));
    writeLength(writer, deliveries);
  }

  writeLength(writer, group.consumers.size);
  for (const [name, ids] of idsByConsumer(group)) {
    writeString(writer, bytesOfKey(name));
    writer.i64(BigInt(Math.floor(group.consumers.get(name)!.seenMs)));
    writeLength(writer, ids.length);
    for (const id of ids) writer.raw(bytesOfKey(id));
  }
}

function writeId(writer: Writer, id: StreamId): void {
  writeLength(writer, msOfId(id));
  writeLength(writer, sequenceOfId(id));
}
