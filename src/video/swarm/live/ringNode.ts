import { type Bytes, emptyBytes, encode, fullRange, type Infer, parse } from '../../../foundation/base/index.ts';
import { component, type Ref, System } from '../../../foundation/component/index.ts';
import { groupProtocol, Multicast, MulticastPeer } from '../../../foundation/overlay/multicast/index.ts';
import {
  type Contact,
  type Phase,
  type Place,
  Ring,
  type RingInit,
  type RingMessage,
  RingPeer,
  ringProtocol,
  type Surroundings,
} from '../../../foundation/overlay/ring/index.ts';
import { Links } from '../../../foundation/world/index.ts';
import type { ViewerHost } from '../host.ts';
import { ringPeriods } from '../limits.ts';
import { type Audience, ringCount } from '../messages.ts';

export type GroupMessage = Infer<typeof groupProtocol.schema>;
export const topics = { media: 'm', count: 'c' } as const;

export interface RingNodeHost {
  sendRing(to: string, message: RingMessage): void;
  sendGroup(to: string, message: GroupMessage): void;
  isConnected(id: string): boolean;
  count(): Audience;
  onMoved(place: Place): void;
  onPhase(phase: Phase): void;
  /** A message of another viewer has broken an invariant of the ring. The node handles no more events. */
  onHalt(): void;
}

/** The calls from outside into the components. */
interface Inlet {
  ring(from: string, message: RingMessage): void;
  group(from: string, message: GroupMessage): void;
  down(address: string): void;
  meet(stranger: Contact): void;
  tell(payload: Bytes): void;
  count(done: (counts: readonly Audience[]) => void): void;
  leave(): void;
}

interface BridgeInit {
  readonly host: RingNodeHost;
  readonly onInlet: (enter: Ref<(inlet: Inlet) => void>) => void;
}

/** The network of the ring and of its multicast. It stands between the two, so that pieces take only open links. */
const Bridge = component('bridge', {
  provides: { ringNetwork: ringProtocol.port, groupNetwork: groupProtocol.port, links: Links, connectedRing: Ring },
  requires: { ring: Ring, groups: Multicast },
  setup: ({ provides, requires: { ring, groups }, ref }, { host, onInlet }: BridgeInit) => {
    const isConnected = ({ address }: Contact): boolean => host.isConnected(address);
    const connected = (all: Surroundings): Surroundings => ({
      ...all,
      successors: all.successors.filter((one, i) => i === 0 || isConnected(one)),
      pointers: all.pointers.filter(isConnected),
    });
    provides.ringNetwork.on.send(({ to, message }) => host.sendRing(to, message));
    provides.groupNetwork.on.send(({ to, message }) => host.sendGroup(to, message));
    provides.connectedRing.on.survey(({ reply }) =>
      ring.emit.survey({ reply: ref((all) => reply.tell(connected(all))) }),
    );
    ring.on.moved((place) => host.onMoved(place));
    ring.on.phase(({ phase }) => host.onPhase(phase));
    groups.on.delivered(({ reply }) => reply?.tell(encodeCount(host.count())));

    const inlet: Inlet = {
      ring: (from, message) => provides.ringNetwork.emit.received({ from, message }),
      group: (from, message) => provides.groupNetwork.emit.received({ from, message }),
      down: (address) => provides.links.emit.down({ address, reason: 'closed' }),
      meet: (stranger) => ring.emit.meet({ stranger }),
      tell: (payload) => groups.emit.tell({ topic: topics.media, keys: [fullRange], payload }),
      count: (done) => {
        const question = { topic: topics.count, keys: [fullRange], payload: emptyBytes };
        groups.emit.ask({ ...question, reply: ref(({ answers }) => done(answers.flatMap(countIn))) });
      },
      leave: () => ring.emit.leave(),
    };

    onInlet(ref((call) => call(inlet)));
  },
});

function encodeCount(audience: Audience): Bytes {
  return encode(ringCount, { audience, usage: audience.usage });
}

function countIn({ value }: { readonly value: Bytes }): Audience[] {
  const parsed = parse(ringCount, value);
  return parsed.ok ? [{ ...parsed.value.audience, usage: parsed.value.usage, viewers: 1 }] : [];
}

const Root = component('site', {
  setup: (context, init: BridgeInit & Pick<RingInit, 'world' | 'self' | 'contact' | 'others'>) => {
    const ring = context.create(RingPeer, { ...init, periods: ringPeriods });
    ring.attributes.arity.set(2);

    const groups = context.create(MulticastPeer, { world: init.world, address: init.self.address });
    const bridge = context.create(Bridge, init);
    context.connect(bridge.provides.ringNetwork, ring.requires.network);
    context.connect(bridge.provides.groupNetwork, groups.requires.network);
    context.connect(bridge.provides.links, ring.requires.links);
    context.connect(bridge.provides.links, groups.requires.links);
    context.connect(ring.provides.ring, bridge.requires.ring);
    context.connect(bridge.provides.connectedRing, groups.requires.ring);
    context.connect(groups.provides.groups, bridge.requires.groups);
  },
});

/** Runs the ring and multicast components of one viewer. Events run at once, because hidden tabs delay timers. */
export class RingNode {
  readonly #system: System;
  #enter: Ref<(inlet: Inlet) => void> | undefined;
  #isAwake = false;
  #isRunning = false;
  #isStopped = false;

  /** Without contacts the node is a ring by itself. It does nothing until the first `call`. */
  constructor(viewer: ViewerHost, host: RingNodeHost, id: string, [contact, ...others]: readonly string[]) {
    const after = (delayMs: number, run: () => void) => viewer.after(delayMs, () => this.#run(run));
    const nowMs = (): number => viewer.nowMs();
    const wake = (): void => {
      this.#isAwake = true;
    };

    this.#system = new System({ scheduler: { nowMs, after, wake }, onHalt: () => host.onHalt() });
    const world: RingInit['world'] = {
      clock: { monotonicMs: nowMs },
      entropy: { fraction: () => viewer.fraction() },
      timer: { after: (delayMs, notify) => after(delayMs, () => notify.tell()) },
    };

    const onInlet: BridgeInit['onInlet'] = (enter) => {
      this.#enter = enter;
    };

    this.#system.create(Root, { world, self: { id, address: id }, contact, others, host, onInlet }).start();
  }

  call(run: (inlet: Inlet) => void): void {
    this.#run(() => this.#enter?.tell(run));
  }

  stop(): void {
    this.call((inlet) => inlet.leave());
    this.#isStopped = true;
  }

  #run(begin: () => void): void {
    if (this.#isStopped) return;

    begin();
    if (this.#isRunning) return;

    this.#isRunning = true;
    while (this.#isAwake && !this.#isStopped) {
      this.#isAwake = false;
      this.#system.run();
    }

    this.#isRunning = false;
  }
}
