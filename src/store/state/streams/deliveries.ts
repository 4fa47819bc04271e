import {
  type CommandOf,
  idAfter,
  lowestId,
  type SimpleAnswer,
  type StreamEntry,
  type StreamId,
  type StreamResult,
  type StreamSource,
} from '../../command/index.ts';
import { tooMuch } from '../collections/elementsAnswer.ts';
import { deliveredEntriesMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { firstProblem } from '../validation.ts';
import { Group, validateNames, validateRoom } from './group.ts';
import { entriesReadAfter, extentOf } from './groupProgress.ts';
import { limited, Stream } from './stream.ts';
import { bytesOfEntry, fitting } from './streamAnswers.ts';

type ReadGroup = CommandOf<'readGroup'>;
/** The result for one stream. `isCut`: it has entries, but not even one fits into the answer. */
type Found = StreamResult & { readonly isCut?: boolean };

export function resultWithout(outcome: StreamResult['outcome'], after = lowestId): StreamResult {
  return { outcome, after, entries: [] };
}

/** Executes XREAD. It returns fewer entries than requested if the answer would be too large. */
export function readStreams(data: StateData, { sources, countMax }: CommandOf<'readStreams'>): SimpleAnswer {
  return answerOf(
    data,
    sources.map((source) => readStream(data, source, countMax)),
  );
}

function readStream(data: StateData, source: StreamSource, countMax: number): Found {
  const stream = Stream.of(data, source.key);
  if (stream === undefined) return resultWithout('wrongType', source.after);

  const after = source.from === 'id' ? source.after : stream.header.lastId;
  const found =
    source.from === 'last'
      ? limited(stream.entries(undefined, undefined, true), 1)
      : entriesAfter(stream, after, countMax);
  return resultOf(data, found, after);
}

/** Executes XREADGROUP. If a stream or its group is missing, nothing is delivered from the others. */
export function readGroup(data: StateData, command: ReadGroup): SimpleAnswer {
  const streams = command.sources.map(({ key }) => Stream.of(data, key));
  const outcomes = streams.map((stream) =>
    stream === undefined ? 'wrongType' : Group.of(stream, command.group) ? 'nothing' : 'noGroup',
  );
  if (outcomes.some((outcome) => outcome !== 'nothing'))
    return answerOf(
      data,
      outcomes.map((one) => resultWithout(one)),
    );

  const refused = firstProblem(streams.entries(), ([i, stream]) => validate(stream!, command.sources[i]!, command));
  if (refused !== undefined) return refused;

  const results: Found[] = [];
  let countLeft = deliveredEntriesMax;
  for (const source of command.sources) {
    // Each stream may deliver one entry, so that a busy one cannot starve the others.
    const result = deliver(data, source, command, Math.min(command.countMax, Math.max(1, countLeft)));
    countLeft -= result.entries.length;
    results.push(result);
  }

  return answerOf(data, results);
}

function validate(
  stream: Stream,
  { from }: StreamSource,
  { group, consumer, needsAck }: ReadGroup,
): SimpleAnswer | undefined {
  const mayGrow = (from === 'new' && needsAck) || Group.of(stream, group)?.consumer(consumer) === undefined;
  return mayGrow ? (validateNames(stream.key, group, consumer) ?? validateRoom(stream)) : undefined;
}

function deliver(data: StateData, source: StreamSource, command: ReadGroup, countMax: number): Found {
  // The stream is opened again, because a command may name it twice.
  const stream = Stream.of(data, source.key)!;
  const group = Group.of(stream, command.group);
  if (group === undefined) return resultWithout('noGroup');

  const isNew = source.from === 'new';
  const found = isNew
    ? entriesAfter(stream, group.record.lastId, countMax)
    : history(stream, group, command.consumer, source.after, countMax);
  const result = resultOf(data, found, lowestId);
  const { entries } = result;
  if (entries.length === 0 && command.isRetry) return result;

  const { consumer, needsAck } = command;
  const nowMs = Math.floor(data.timeMs);
  group.touch(consumer, nowMs, isNew && needsAck && entries.length > 0);
  if (isNew) advance(stream, group, entries);

  for (const { id, fields } of entries) {
    if (isNew ? !needsAck : fields === undefined) continue;
    group.assign(id, {
      consumer,
      deliveredMs: nowMs,
      deliveries: isNew ? 1 : (group.pendingOf(id)?.deliveries ?? 0) + 1,
    });
  }

  group.close();
  stream.close();
  return isNew || result.isCut ? result : { ...result, outcome: 'read' };
}

/** Moves a group past entries that are new to it. */
function advance(stream: Stream, group: Group, entries: readonly StreamEntry[]): void {
  if (entries.length === 0) return;
  const extent = extentOf(stream);
  let { entriesRead } = group.record;
  for (const { id } of entries) entriesRead = entriesReadAfter(extent, entriesRead, id);
  group.update({ lastId: entries.at(-1)!.id, entriesRead });
}

function entriesAfter(stream: Stream, after: StreamId, countMax: number): Iterable<StreamEntry> {
  return after >= stream.header.lastId ? [] : limited(stream.entries(idAfter(after)), countMax);
}

function* history(
  stream: Stream,
  group: Group,
  consumer: string,
  after: StreamId,
  countMax: number,
): Iterable<StreamEntry> {
  const first = idAfter(after);
  if (first === undefined) return;
  for (const { id } of limited(group.ownedBy(consumer, first), countMax)) yield { id, fields: stream.fieldsOf(id) };
}

function resultOf(data: StateData, found: Iterable<StreamEntry>, after: StreamId): Found {
  const { items: entries, isCut } = fitting(data, found, bytesOfEntry);
  return entries.length > 0 ? { outcome: 'read', after, entries } : { outcome: 'nothing', after, entries, isCut };
}

function answerOf(data: StateData, found: readonly Found[]): SimpleAnswer {
  if (found.some(({ isCut }) => isCut) && found.every(({ entries }) => entries.length === 0)) return tooMuch(data);
  return { kind: 'streams', results: found.map(({ outcome, after, entries }) => ({ outcome, after, entries })) };
}
