import { unreachable } from '../../../foundation/base/index.ts';
import type {
  CommandOf,
  ConsumerInfo,
  GroupInfo,
  PendingEntry,
  SimpleAnswer,
  StreamEntry,
  StreamQuery,
} from '../../command/index.ts';
import { wrongType } from '../collections/collectionReads.ts';
import { tooMuch } from '../collections/elementsAnswer.ts';
import type { StateData } from '../stateData.ts';
import { Group } from './group.ts';
import { type Extent, extentOf, lagOf } from './groupProgress.ts';
import { limited, Stream } from './stream.ts';
import { bytesOfEntry, fitting, integer, noGroup, noStream } from './streamAnswers.ts';

export function queryStream(data: StateData, { key, at }: CommandOf<'streamRead'>): SimpleAnswer {
  const stream = Stream.of(data, key);
  if (stream === undefined) return wrongType;
  if (at.kind === 'length') return integer(stream.header.length);
  if (!stream.exists) return at.kind === 'range' ? { kind: 'missing' } : noStream;

  const reader = new StreamReader(data, stream);
  const answer = reader.answer(at);
  return reader.isCut ? tooMuch(data) : answer;
}

/** Collects the lists of one answer, until they are too large together. */
class StreamReader {
  readonly #data: StateData;
  readonly #stream: Stream;
  readonly #nowMs: number;
  isCut = false;

  constructor(data: StateData, stream: Stream) {
    this.#data = data;
    this.#stream = stream;
    this.#nowMs = Math.floor(data.nowMs);
  }

  answer(at: Exclude<StreamQuery, { readonly kind: 'length' }>): SimpleAnswer {
    const stream = this.#stream;
    switch (at.kind) {
      case 'range':
        return {
          kind: 'entries',
          entries: this.#entries(limited(stream.entries(at.first, at.last, at.isDown), at.countMax)),
        };
      case 'summary':
        return this.#info(
          [false, true].flatMap((isLast) => stream.edge(isLast) ?? []),
          [],
          () => noDetails,
        );
      case 'groups':
        return this.#info([], Group.all(stream), () => noDetails);
      case 'full':
        return this.#info(limited(stream.entries(), at.countMax), Group.all(stream), (group) => ({
          pending: this.#pending(limited(group.pending(), at.countMax)),
          consumers: this.#consumers(group, at.countMax),
        }));
      case 'group':
      case 'pending': {
        const group = Group.of(stream, at.group);
        if (group === undefined) return noGroup;
        return at.kind === 'group' ? this.#overview(group) : this.#pendingAnswer(group, at);
      }
      default:
        return unreachable(at);
    }
  }

  #overview(group: Group): SimpleAnswer {
    const edges = [false, true].flatMap((isDown) => [...limited(group.pending(undefined, undefined, isDown), 1)]);
    return this.#info([], [group], () => ({ pending: this.#pending(edges), consumers: this.#consumers(group, 0) }));
  }

  #pendingAnswer(group: Group, at: StreamQuery & { readonly kind: 'pending' }): SimpleAnswer {
    const all =
      at.consumer === undefined ? group.pending(at.first, at.last) : group.ownedBy(at.consumer, at.first, at.last);
    const pending = this.#pending(limited(deliveredUntil(all, this.#nowMs - at.idleMsMin), at.countMax));
    return { kind: 'pendingEntries', pending, nowMs: this.#nowMs };
  }

  #info(entries: Iterable<StreamEntry>, all: Iterable<Group>, detailsOf: (group: Group) => Details): SimpleAnswer {
    const extent: Extent = extentOf(this.#stream);
    const groups = this.#list(all, ({ name }) => name.length).map((group) => {
      return { name: group.name, ...group.record, lag: lagOf(extent, group.record), ...detailsOf(group) };
    });
    return { kind: 'streamInfo', ...extent, entries: this.#entries(entries), groups, nowMs: this.#nowMs };
  }

  #consumers(group: Group, pendingMax: number): ConsumerInfo[] {
    return this.#list(group.consumers(), ([name]) => name.length).map(([name, record]) => {
      return { name, ...record, pending: this.#pending(limited(group.ownedBy(name), pendingMax)) };
    });
  }

  #entries(entries: Iterable<StreamEntry>): StreamEntry[] {
    return this.#list(entries, bytesOfEntry);
  }

  #pending(pending: Iterable<PendingEntry>): PendingEntry[] {
    return this.#list(pending, ({ consumer }) => consumer.length);
  }

  #list<T>(all: Iterable<T>, bytesOf: (item: T) => number): T[] {
    if (this.isCut) return [];
    const { items, isCut } = fitting(this.#data, all, bytesOf);
    this.isCut = isCut;
    return items;
  }
}

type Details = Pick<GroupInfo, 'pending' | 'consumers'>;
const noDetails: Details = { pending: [], consumers: [] };

function* deliveredUntil(all: Iterable<PendingEntry>, untilMs: number): Iterable<PendingEntry> {
  for (const one of all) if (one.deliveredMs <= untilMs) yield one;
}
