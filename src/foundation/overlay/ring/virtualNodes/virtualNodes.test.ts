import { expect, test } from 'vitest';
import { contains, keyOfBytes, type Range } from '../../../base/index.ts';
import { component, type Ref } from '../../../component/index.ts';
import { type SimulatedHost, Universe } from '../../../world/simulated/index.ts';
import type { Contact, Found } from '../index.ts';
import { seatProtocol, VirtualNodePeer } from '../index.ts';

/** One generation of a peer with virtual nodes: the ranges that they hold, and references to call it. */
interface Holder {
  readonly host: SimulatedHost;
  readonly held: Map<string, { readonly seat: Contact; readonly ranges: readonly Range[] }>;
  take: Ref<{ readonly id: string; readonly contact: string | undefined }>;
  giveUp: Ref<string>;
  find: Ref<{ readonly key: string; readonly done: (found: Found) => void }>;
}

class VirtualNodeCluster {
  readonly universe = new Universe({ seed: 31 });
  readonly holders: Holder[] = [];

  add(): Holder {
    const holder = { held: new Map() } as unknown as Holder & { host: SimulatedHost };
    const init = { held: holder.held, hand: (ways: Partial<Holder>) => Object.assign(holder, ways) };
    holder.host = this.universe.addHost(`p${this.holders.length}`, ({ system, platform }) => {
      init.held.clear();
      const root = component('root', {
        setup: (context) => {
          const transport = context.create(platform.transport({ seats: seatProtocol }));
          const { world, address } = platform;
          const peer = context.create(VirtualNodePeer, { world, address, periods: undefined });
          context.connect(transport.provides.seats, peer.requires.network);
          context.connect(transport.provides.links, peer.requires.links);
          const seats = context.attach(peer.provides.seats);
          seats.on.holds(({ seat, ranges }) => void init.held.set(seat.id, { seat, ranges }));
          init.hand({
            take: context.ref((request) => seats.emit.take(request)),
            giveUp: context.ref((id) => seats.emit.giveUp({ id })),
            find: context.ref(({ key, done }) => seats.emit.find({ key, reply: context.ref(done) })),
          });
        },
      });
      system.create(root).start();
    });
    holder.host.start();
    this.holders.push(holder);
    this.universe.runFor(10);
    return holder;
  }

  freshKey(): string {
    return keyOfBytes(Uint8Array.from({ length: 4 }, () => this.universe.random.below(256)));
  }

  /** Adds a virtual node at a random position, in the ring of a random other one. */
  take(holder: Holder): void {
    const [contact] = this.universe.random.shuffle(this.holders.flatMap(({ held }) => [...held.values()]));
    holder.take.tell({ id: this.freshKey(), contact: contact?.seat.address });
    this.universe.runFor(300);
  }

  holdersOf(key: string): string[] {
    return this.holders
      .filter(({ host }) => host.isRunning)
      .flatMap(({ held }) => [...held.values()])
      .filter(({ ranges }) => ranges.some((range) => contains(range, key)))
      .map(({ seat }) => seat.address);
  }
}

/** Six peers with three virtual nodes each. */
function cluster(): VirtualNodeCluster {
  const made = new VirtualNodeCluster();
  for (let i = 0; i < 6; i++) made.add();
  for (let i = 0; i < 18; i++) made.take(made.holders[i % 6]!);
  made.universe.runFor(10_000);
  return made;
}

test('peers have several virtual nodes on one transport, and each key has one holder', () => {
  const { universe, holders, holdersOf, freshKey } = bound(cluster());
  expect(holders.map(({ held }) => held.size)).toEqual([3, 3, 3, 3, 3, 3]);
  for (let i = 0; i < 100; i++) expect(holdersOf(freshKey())).toHaveLength(1);
  const key = freshKey();
  const found: Found[] = [];
  holders[2]!.find.tell({ key, done: (one) => void found.push(one) });
  universe.runFor(3_000);
  expect(found).toMatchObject([{ kind: 'found', owner: { address: holdersOf(key)[0] } }]);
});

test('virtual nodes are removed and added while the peer runs', () => {
  const made = cluster();
  const { universe, holders, holdersOf, freshKey } = bound(made);
  const [given] = [...holders[1]!.held.values()];
  holders[1]!.giveUp.tell(given!.seat.id);
  universe.runFor(500);
  expect(holders[1]!.held.get(given!.seat.id)!.ranges).toEqual([]);
  expect(holdersOf(given!.seat.id)).toHaveLength(1);
  made.take(holders[1]!);
  universe.runFor(5_000);
  for (let i = 0; i < 100; i++) expect(holdersOf(freshKey())).toHaveLength(1);
  expect(universe.faults).toEqual([]);
});

test('the virtual nodes of an earlier generation are not mistaken for those of the next one', () => {
  const made = cluster();
  const { universe, holders, holdersOf, freshKey } = bound(made);
  holders[3]!.host.crash();
  holders[3]!.host.start();
  universe.runFor(100);
  for (let i = 0; i < 3; i++) made.take(holders[3]!);
  universe.runFor(15_000);
  expect(holders[3]!.held.size).toBe(3);
  for (let i = 0; i < 100; i++) expect(holdersOf(freshKey())).toHaveLength(1);
});

test('a new virtual node avoids a link that broke before, although the break is reported only once', () => {
  const made = cluster();
  const { universe, holders, holdersOf, freshKey } = bound(made);
  universe.network.cut(holders[0]!.host, holders[1]!.host);
  universe.runFor(20_000);
  for (let i = 0; i < 4; i++) made.take(holders[i % 2]!);
  universe.runFor(20_000);
  const found: Found[] = [];
  const keys = Array.from({ length: 40 }, freshKey);
  const reached = keys.filter((key) => !holdersOf(key)[0]!.startsWith('p1:'));
  for (const key of reached) holders[0]!.find.tell({ key, done: (one) => void found.push(one) });
  universe.runFor(12_000);
  expect(found).toHaveLength(reached.length);
  expect(found.every(({ kind }) => kind === 'found')).toBe(true);
});

test("a virtual node that lost all others returns to the ring of its peer's other ones (RING-13)", () => {
  const made = new VirtualNodeCluster();
  const one = made.add();
  const other = made.add();
  for (const holder of [one, other, one]) made.take(holder);
  made.universe.runFor(5_000);
  const { holdersOf, freshKey } = bound(made);
  other.host.crash();
  made.universe.runFor(15_000);
  for (let i = 0; i < 50; i++) expect(holdersOf(freshKey())).toHaveLength(1);
});

test('a virtual node whose only contact is gone meets the new one of that peer, even in another ring (RING-11)', () => {
  const made = new VirtualNodeCluster();
  const one = made.add();
  const other = made.add();
  for (const holder of [one, other]) made.take(holder);
  made.universe.runFor(5_000);
  const { universe, holdersOf, freshKey } = bound(made);
  universe.network.cut(one.host, other.host);
  other.host.crash();
  universe.runFor(20_000);
  other.host.start();
  universe.runFor(10);
  other.take.tell({ id: freshKey(), contact: undefined });
  universe.runFor(5_000);
  expect(holdersOf(freshKey())).toHaveLength(2);
  universe.network.heal();
  universe.runFor(10_000);
  for (let i = 0; i < 50; i++) expect(holdersOf(freshKey())).toHaveLength(1);
});

function bound(made: VirtualNodeCluster) {
  const { universe, holders } = made;
  return { universe, holders, holdersOf: (key: string) => made.holdersOf(key), freshKey: () => made.freshKey() };
}
