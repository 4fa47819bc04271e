// One node of the example: an overlay, and a table of the keys that the node holds.
import { component, type Ref } from 'selfman/component';
import {
  type Box,
  createOverlay,
  type Delivered,
  type Entry,
  type Found,
  type Gathered,
  type Key,
  type KeySet,
  keySetOf,
  type Overlay,
  type Place,
  type Range,
  type Within,
} from 'selfman/overlay';
import { encode, key, list, must, type ProgramInit, parse, service } from 'selfman/world';

/** The calls of a node: the argument and the answer of each. */
export interface Calls {
  status: [undefined, { readonly place: Place | undefined; readonly estimate: number | undefined }];
  lookup: [Key, Found];
  store: [readonly Key[], Gathered];
  range: [Range, { readonly keys: readonly Key[]; readonly nodes: number; readonly missing: KeySet }];
  insert: [readonly Entry[], KeySet];
  area: [Box, Within];
  /** Nodes refuse the frames of nodes with another system id. */
  setSystem: [string, undefined];
}
export type Call = { [K in keyof Calls]: { readonly kind: K; readonly argument: Calls[K][0] } }[keyof Calls];
export type Answer = Calls[keyof Calls][1];

const keyList = list(key);

/** Shorter than the defaults, because loopback is fast. */
const periods = { ringPeriods: { stabiliseMs: 400, pointersMs: 2_000 }, averageEveryMs: 150 };

export const OverlayNode = component('node', {
  provides: { service: service<Call, Answer>('node') },
  setup: (context, init: ProgramInit) => {
    const overlay = createOverlay(context, { ...init, ...periods });
    const table = new Set<Key>();
    let place: Place | undefined;
    let estimate: number | undefined;
    overlay.ring.on.moved((moved) => {
      place = moved;
    });
    overlay.size.on.estimated(({ peers }) => {
      estimate = peers;
    });
    overlay.multicast.on.delivered((message) => serveTable(table, message));
    context.provides.service.on.ask(({ call, reply }) => {
      if (call.kind === 'status') reply.tell({ place, estimate });
      else request(overlay, call, reply, context.ref);
    });
  },
});

/** Handles a message for the keys that this node holds. */
function serveTable(table: Set<Key>, { topic, payload, keys, reply }: Delivered): void {
  const isAsked = (one: Key): boolean => keys.some(({ from, to }) => one >= from && (to === undefined || one < to));
  if (topic === 'range') reply?.tell(encode(keyList, [...table].filter(isAsked)));
  if (topic !== 'store') return;
  for (const one of must(parse(keyList, payload))) if (isAsked(one)) table.add(one);
  reply?.tell(new Uint8Array());
}

function request(
  { ring, multicast, space, links }: Overlay<Record<never, never>>,
  { kind, argument }: Exclude<Call, { kind: 'status' }>,
  reply: Ref<Answer>,
  ref: <E>(handler: (event: E) => void) => Ref<E>,
): void {
  switch (kind) {
    case 'lookup':
      return ring.emit.find({ key: argument, reply });
    case 'store': {
      const keys = keySetOf(argument.map((one) => ({ from: one, to: `${one}\0` })));
      return multicast.emit.ask({ topic: 'store', keys, payload: encode(keyList, argument), reply });
    }
    case 'range': {
      const gather = ref(({ answers, missing }: Gathered) => {
        const keys = answers.flatMap(({ value }) => must(parse(keyList, value)));
        reply.tell({ keys, nodes: answers.length, missing });
      });
      return multicast.emit.ask({ topic: 'range', keys: [argument], payload: new Uint8Array(), reply: gather });
    }
    case 'insert':
      return space.emit.insert({ entries: argument, reply });
    case 'area':
      return space.emit.find({ box: argument, reply });
    case 'setSystem':
      links.emit.setSystem({ systemId: argument });
      return reply.tell(undefined);
  }
}
