import { type Bytes, contains, emptyBytes, encode, type Key, keyAfter, keyOfBytes, parse } from '../../base/index.ts';
import { type Context, component, event, port, type Ref } from '../../component/index.ts';
import { arc, type Delivered, type Gathered, type KeySet, keySetOf, Multicast } from '../multicast/index.ts';
import { type Place, Ring } from '../ring/index.ts';
import { entriesMax } from './limits.ts';
import { type Box, type Entry, entries as entryList, type SpaceMessage, spaceMessage } from './messages.ts';
import { type Axis, boxCovers, MortonCurve } from './mortonCurve.ts';

/** The points in a box. `missing` are the keys without an answer: points there are unknown. */
export interface Within {
  readonly entries: readonly Entry[];
  readonly missing: KeySet;
}

/** Points in space. Each is stored by the peer that holds its key. */
export const SpatialIndex = port('space', {
  requests: {
    /** Stores points. `reply` gets the keys whose holders did not answer. */
    insert: event<{ readonly entries: readonly Entry[]; readonly reply: Ref<KeySet> }>(),
    remove: event<{ readonly entries: readonly Entry[]; readonly reply: Ref<KeySet> }>(),
    /** Finds all points in a box. */
    find: event<{ readonly box: Box; readonly reply: Ref<Within> }>(),
  },
  indications: {},
});

export interface SpatialIndexPeerInit {
  /** Must be the same on all peers. */
  readonly axes: readonly Axis[];
}

const ports = { provides: { space: SpatialIndex }, requires: { ring: Ring, groups: Multicast } } as const;
const topic = 'space';

/**
 * One peer's part of an index of points: those whose keys on a curve through space it holds. A box is covered by a few
 * ranges of the curve, and found with one multicast question to their holders. Points are stored once, in memory: if a
 * peer crashes, its points must be inserted again.
 */
export const SpatialIndexPeer = component('space', {
  ...ports,
  setup: (context, init: SpatialIndexPeerInit) => void new Peer(context, new MortonCurve(init.axes)),
});

class Peer {
  readonly #context: Context<typeof ports.provides, typeof ports.requires>;
  readonly #mortonCurve: MortonCurve;
  /** By point and value. */
  readonly #entries = new Map<Key, Entry>();

  constructor(context: Context<typeof ports.provides, typeof ports.requires>, mortonCurve: MortonCurve) {
    this.#context = context;
    this.#mortonCurve = mortonCurve;

    const { provides, requires } = context;
    provides.space.on.insert(({ entries, reply }) => this.#place('insert', entries, (missing) => reply.tell(missing)));
    provides.space.on.remove(({ entries, reply }) => this.#place('remove', entries, (missing) => reply.tell(missing)));
    provides.space.on.find(({ box, reply }) => this.#find(box, reply));
    requires.groups.on.delivered((message) => this.#deliver(message));
    requires.ring.on.moved((place) => this.#handOver(place));
  }

  /** Sends the entries in the order of their keys, so that each message has few receivers. */
  #place(kind: 'insert' | 'remove', entries: readonly Entry[], done: (missing: KeySet) => void): void {
    const sorted = entries.map((one) => ({ key: this.#mortonCurve.keyOf(one.point), one }));
    sorted.sort((a, b) => (a.key < b.key ? -1 : 1));

    let open = Math.ceil(sorted.length / entriesMax);
    let missing: KeySet = [];
    if (open === 0) return done(missing);

    for (let at = 0; at < sorted.length; at += entriesMax) {
      const part = sorted.slice(at, at + entriesMax);
      const keys = keySetOf(part.map(({ key }) => ({ from: key, to: keyAfter(key) })));
      this.#ask({ kind, entries: part.map(({ one }) => one) }, keys, (gathered) => {
        missing = keySetOf([...missing, ...gathered.missing]);
        if (--open === 0) done(missing);
      });
    }
  }

  #find(box: Box, reply: Ref<Within>): void {
    this.#ask({ kind: 'find', box }, this.#mortonCurve.cover(box), ({ answers, missing }) => {
      const found = new Map<Key, Entry>();
      for (const { value } of answers) {
        const answer = parse(entryList, value);
        if (answer.ok) for (const one of answer.value) found.set(this.#nameOf(one), one);
      }
      reply.tell({ entries: [...found.values()], missing });
    });
  }

  #ask(message: SpaceMessage, keys: KeySet, hear: (gathered: Gathered) => void): void {
    const payload = encode(spaceMessage, message);
    this.#context.requires.groups.emit.ask({ topic, keys, payload, reply: this.#context.ref(hear) });
  }

  #deliver({ topic: of, payload, keys, reply }: Delivered): void {
    if (of !== topic) return;
    const message = parse(spaceMessage, payload);
    if (!message.ok) return;
    reply?.tell(this.#handle(message.value, keys));
  }

  #handle(message: SpaceMessage, keys: KeySet): Bytes {
    if (message.kind === 'find') {
      return encode(
        entryList,
        [...this.#entries.values()].filter(({ point }) => boxCovers(message.box, point)),
      );
    }
    for (const one of message.entries) {
      if (!keys.some((range) => contains(range, this.#mortonCurve.keyOf(one.point)))) continue;
      if (message.kind === 'insert') this.#entries.set(this.#nameOf(one), one);
      else this.#entries.delete(this.#nameOf(one));
    }
    return emptyBytes;
  }

  /** Another peer now holds some keys: sends it their points, and keeps them here until they have arrived. */
  #handOver({ self, predecessor }: Place): void {
    if (predecessor === undefined || predecessor.id === self.id) return;

    const held = arc(predecessor.id, self.id);
    const gone = [...this.#entries.values()].filter(
      ({ point }) => !held.some((range) => contains(range, this.#mortonCurve.keyOf(point))),
    );
    if (gone.length === 0) return;

    this.#place('insert', gone, (missing) => {
      if (missing.length === 0) for (const one of gone) this.#entries.delete(this.#nameOf(one));
    });
  }

  #nameOf({ point, value }: Entry): Key {
    return `${this.#mortonCurve.keyOf(point)}${point.join(' ')}:${keyOfBytes(value)}`;
  }
}
