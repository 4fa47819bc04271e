import { expect, test } from 'vitest';
import { RingCluster } from '../../../../../test/fixtures/rigs/ringCluster.ts';
import type { Arity, Found, Manner, RingMessage, Surroundings } from '../index.ts';

test('peers of different arity have pointers with the right distances, and can change their arity at any time', () => {
  const cluster = new RingCluster(6);
  cluster.grow(70);
  const arities: readonly Arity[] = [2, 4, 8, 16];
  for (const [i, { setArity }] of cluster.residents.entries()) setArity!(arities[i % 4]!);
  cluster.universe.runFor(60_000);
  expect(distancesOf(cluster, 0)).toEqual([2, 4, 8, 16, 32, 64]);
  expect(distancesOf(cluster, 1)).toEqual([2, 3, 4, 8, 12, 16, 32, 48, 64]);
  expect(distancesOf(cluster, 2)).toEqual([2, 3, 4, 5, 6, 7, 8, 16, 24, 32, 40, 48, 56, 64]);
  expect(distancesOf(cluster, 3)).toEqual([2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 32, 48, 64]);
  cluster.residents[1]!.setArity!(2);
  // Everything that the new arity needs is already known.
  expect(distancesOf(cluster, 1)).toEqual([2, 4, 8, 16, 32, 64]);
});

/** The distances of a peer's pointers, in positions. */
function distancesOf(cluster: RingCluster, index: number): number[] {
  const order = cluster.inOrder().map(({ self }) => self.id);
  let found: Surroundings | undefined;
  const resident = cluster.residents[index]!;
  resident.survey!.tell((surroundings) => {
    found = surroundings;
  });
  cluster.universe.runFor(1);
  const at = order.indexOf(resident.self.id);
  return found!.pointers.map(({ id }) => (order.indexOf(id) - at + order.length) % order.length);
}

const manners: readonly Manner[] = ['recursive', 'iterative', 'disjoint'];

test.each(manners)('a lookup with the manner %s finds the holder of every key', (manner) => {
  const cluster = new RingCluster(7);
  cluster.grow(100);
  cluster.universe.runFor(20_000);
  expect(rightOf(cluster, 100, manner)).toBe(100);
});

test('two paths find a key although every tenth peer drops questions', () => {
  const cluster = grownWith(8, () => []);
  expect(rightOf(cluster, 100, 'disjoint')).toBeGreaterThan(97);
});

test('two paths find a key although every tenth peer claims to hold every key', () => {
  const lie = (cluster: RingCluster) => {
    const right = rightOf(cluster, 200, 'iterative');
    return [right, rightOf(cluster, 200, 'disjoint')] as const;
  };
  const [alone, together] = lie(
    grownWith(9, (message) =>
      message.kind === 'askWay'
        ? [{ kind: 'way', token: message.token, holds: true, holder: undefined, nearest: [] }]
        : [],
    ),
  );
  expect(alone).toBeLessThan(180);
  expect(together).toBeGreaterThan(185);
});

test('an answer that cannot be sent directly returns the way that the question went', () => {
  const cluster = new RingCluster(10);
  cluster.grow(60);
  cluster.universe.runFor(20_000);
  const order = cluster.inOrder();
  const asker = order[5]!;
  const holder = order[40]!;
  cluster.universe.network.cut(asker.host, holder.host);
  let found: Found | undefined;
  cluster.find(asker, holder.self.id, (answer) => {
    found = answer;
  });
  cluster.universe.runFor(4_000);
  expect(found).toMatchObject({ kind: 'found', owner: holder.self });
});

test('a peer that is asked by mistake on the way to a key says so', () => {
  const cluster = new RingCluster(11);
  cluster.grow(30);
  cluster.universe.runFor(20_000);
  const order = cluster.inOrder();
  const asker = order[5]!;
  const liar = order[6]!;
  const heard: RingMessage[] = [];
  liar.lie = (message) => {
    heard.push(message);
    const { id } = order[10]!.self;
    // As if the asker were between the eighth and the tenth peer.
    return message.kind === 'lookup' ? [{ ...message, key: id, before: order[8]!.self.id, isLast: 0 }] : [];
  };
  cluster.find(asker, liar.self.id, () => undefined);
  cluster.universe.runFor(100);
  expect(heard).toContainEqual(expect.objectContaining({ kind: 'badPointer', self: asker.self }));
});

test('if a pointer leads to the wrong peer, the question takes another way', () => {
  const cluster = new RingCluster(11);
  cluster.grow(60);
  cluster.universe.runFor(20_000);
  const order = cluster.inOrder();
  const asker = order[0]!;
  const target = order[40]!.self;
  const wrong = order[32]!;
  wrong.lie = (message) =>
    message.kind === 'lookup'
      ? [{ ...message, kind: 'badPointer', self: { ...wrong.self, id: order[1]!.self.id } }]
      : undefined;
  let found: Found | undefined;
  cluster.find(asker, target.id, (answer) => {
    found = answer;
  });
  // At once, without a second try.
  cluster.universe.runFor(200);
  expect(found).toMatchObject({ kind: 'found', owner: target });
});

/** A stable ring in which every tenth peer lies from now on. */
function grownWith(seed: number, lie: NonNullable<RingCluster['residents'][number]['lie']>): RingCluster {
  const cluster = new RingCluster(seed);
  cluster.grow(100);
  cluster.universe.runFor(20_000);
  for (const [i, resident] of cluster.residents.entries()) if (i % 10 === 9) resident.lie = lie;
  return cluster;
}

/** Looks up positions of honest peers from other honest ones. Returns how many are found at their holders. */
function rightOf(cluster: RingCluster, count: number, manner: Manner): number {
  const honest = cluster.residents.filter(({ lie }) => lie === undefined);
  let right = 0;
  for (let i = 0; i < count; i++) {
    const { self } = cluster.universe.random.pick(honest);
    const done = (found: Found): void => {
      if (found.kind === 'found' && found.owner.id === self.id) right++;
    };
    cluster.find(cluster.universe.random.pick(honest), self.id, done, manner);
  }
  cluster.universe.runFor(3_000);
  return right;
}
