import {
  type CommandOf,
  firstIdAt,
  highestId,
  idAfter,
  idBefore,
  lowestId,
  msOfId,
  type SimpleAnswer,
  type StreamEdit,
  type StreamId,
  type StreamTrim,
  streamRowPrefixes,
} from '../../command/index.ts';
import { wrongType } from '../collections/collectionReads.ts';
import { trimmingAddCause } from '../commands/causes.ts';
import { elementsMax, streamBlockEntries } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { validateElement, validateKey } from '../validation.ts';
import { editGroup } from './groupEdits.ts';
import { limited, Stream } from './stream.ts';
import { integer, noStream, refusal } from './streamAnswers.ts';

type EditOf<K extends StreamEdit['kind']> = Extract<StreamEdit, { readonly kind: K }>;

const exhausted = refusal('invalidId', 'The stream has exhausted the last possible ID, unable to add more items');
const idTooLow = refusal('invalidId', 'The ID specified in XADD is equal or smaller than the target stream top item');
const full = refusal(
  'tooLarge',
  `the stream has ${elementsMax} entries, which is as many as one key may hold: trim it`,
);

export function editStream(data: StateData, { key, does }: CommandOf<'streamEdit'>): SimpleAnswer {
  const refused = validateKey(key, data.level);
  if (refused !== undefined) return refused;

  const stream = Stream.of(data, key);
  if (stream === undefined) return wrongType;

  const answer = change(data, stream, does);
  stream.close();
  return answer;
}

function change(data: StateData, stream: Stream, does: StreamEdit): SimpleAnswer {
  switch (does.kind) {
    case 'add':
      return add(data, stream, does);
    case 'trim':
      return integer(trim(stream, does.trim));
    case 'remove':
      return integer(remove(stream, does.ids));
    case 'setLastId':
      return setLastId(data, stream, does);
    default:
      return editGroup(data, stream, does);
  }
}

function add(data: StateData, stream: Stream, does: EditOf<'add'>): SimpleAnswer {
  const { lastId, length } = stream.header;
  if (!stream.exists && !does.creates) return { kind: 'missing' };

  const nextId = idAfter(lastId);
  if (nextId === undefined) return exhausted;

  const id = chooseId(does, nextId, data.timeMs);
  if (id <= lastId) return idTooLow;

  const refused = validateElement(stream.key, '', does.fields.length, streamRowPrefixes.entry + id);
  if (refused !== undefined) return refused;
  if (length >= elementsMax && (does.trim === undefined || trim(stream, does.trim) === 0)) return full;

  stream.append(id, does.fields);
  if (does.trim !== undefined) trim(stream, does.trim);
  if (stream.header.length <= length) stream.cause = trimmingAddCause;
  return { kind: 'entryId', id };
}

/** `nextId` is the lowest free id. */
function chooseId({ id, idFrom }: EditOf<'add'>, nextId: StreamId, timeMs: number): StreamId {
  if (idFrom === 'given') return id;
  if (idFrom === 'sequence') return msOfId(id) === msOfId(nextId) ? nextId : id;
  const now = firstIdAt(Math.floor(timeMs));
  return now > nextId ? now : nextId;
}

/** Returns the number of removed entries. It reads only those, and at most one block more. */
function trim(stream: Stream, { lengthMax = 0, idMin, blockLimit }: StreamTrim): number {
  const last = idMin === undefined ? highestId : idBefore(idMin);
  if (last === undefined) return 0;

  const { length, entriesAdded } = stream.header;
  // Blocks are counted from the first entry that was ever added. The last block may be incomplete.
  const rounded = (count: number): number =>
    blockLimit === undefined || count === length
      ? count
      : Math.max(0, count - ((entriesAdded - length + count) % streamBlockEntries));
  const countMax = rounded(Math.max(0, Math.min(length - lengthMax, blockLimit ?? length)));
  const isAll = countMax === length && (stream.edge(true)?.id ?? lowestId) <= last;
  if (isAll && stream.tryRemoveAll()) return length;

  const count = rounded(idMin === undefined ? countMax : countOf(limited(stream.entries(lowestId, last), countMax)));
  stream.removeFirst(count);
  return count;
}

function countOf(items: Iterable<unknown>): number {
  let count = 0;
  for (const _ of items) count++;
  return count;
}

function remove(stream: Stream, ids: readonly StreamId[]): number {
  const removed = ids.filter((id) => stream.remove(id));
  for (const id of removed) if (id > stream.header.maxDeletedId) stream.update({ maxDeletedId: id });
  return removed.length;
}

function setLastId(data: StateData, stream: Stream, does: EditOf<'setLastId'>): SimpleAnswer {
  if (!stream.exists) return noStream;

  const old = stream.header;
  const { lastId, entriesAdded = old.entriesAdded, maxDeletedId = old.maxDeletedId } = does;
  if (lastId < old.maxDeletedId)
    return refusal('invalidId', 'The ID specified in XSETID is smaller than current max_deleted_entry_id');
  if (lastId < (stream.edge(true)?.id ?? lowestId))
    return refusal('invalidId', 'The ID specified in XSETID is smaller than the target stream top item');
  if (entriesAdded < old.length)
    return refusal('invalidId', 'The entries_added specified in XSETID is smaller than the target stream length');

  stream.update({ lastId, entriesAdded, maxDeletedId });
  return { kind: 'ok', version: data.version };
}
