import { expect, test } from 'vitest';
import { GroupCluster, type Inhabitant } from '../../../../test/fixtures/rigs/groupCluster.ts';
import { bytesOfText, fullRange, type Key, keyAfter, textOfBytes } from '../../base/index.ts';
import { arc, type Gathered, type KeySet, keySetOf } from './index.ts';

const hello = bytesOfText('hello');
const keyOnly = (key: Key) => ({ from: key, to: keyAfter(key) });
const namesOf = (inhabitants: readonly Inhabitant[]) => inhabitants.map(({ host }) => host.name).sort();

/** Sends a message and returns the number of messages between peers that this took. */
function tell(cluster: GroupCluster, from: Inhabitant, keys: KeySet): number {
  const spreads = () => cluster.inhabitants.reduce((sum, one) => sum + one.spreads, 0);
  const before = spreads();
  from.tell!.tell({ topic: 'test', keys, payload: hello });
  cluster.universe.runFor(500);
  return spreads() - before;
}

function ask(cluster: GroupCluster, from: Inhabitant, keys: KeySet, runMs = 30_000): Gathered {
  let gathered: Gathered | undefined;
  from.ask!.tell({
    topic: 'test',
    keys,
    payload: hello,
    done: (found) => {
      gathered = found;
    },
  });
  cluster.universe.runFor(runMs, () => gathered !== undefined);
  if (gathered === undefined) throw new Error('nothing was gathered');
  return gathered;
}

const answered = ({ answers }: Gathered) => answers.map(({ value }) => textOfBytes(value)).sort();

test('a broadcast reaches every peer exactly once, over few messages in a row', () => {
  const cluster = new GroupCluster(1);
  cluster.grow(100);
  const messages = tell(cluster, cluster.inhabitants[17]!, [fullRange]);
  expect(messages).toBe(99);
  for (const { delivered } of cluster.inhabitants) expect(delivered).toHaveLength(1);
  const deepest = Math.max(...cluster.inhabitants.map(({ delivered }) => delivered[0]!.depth));
  expect(deepest).toBeLessThanOrEqual(Math.log2(100));
});

test('a message for a range reaches only the peers that hold a part of it', () => {
  const cluster = new GroupCluster(2);
  cluster.grow(60);
  const order = cluster.inOrder();
  for (const from of [order[0]!, order[12]!, order[30]!, order[59]!]) {
    for (const one of order) one.delivered.length = 0;
    const messages = tell(cluster, from, arc(order[10]!.self.id, order[20]!.self.id));
    // Ten for the receivers, and a few on the way to them.
    expect(messages).toBeLessThanOrEqual(10 + Math.ceil(Math.log2(60)));
    expect(namesOf(order.filter(({ delivered }) => delivered.length === 1))).toEqual(namesOf(order.slice(11, 21)));
    expect(order.every(({ delivered }) => delivered.length < 2)).toBe(true);
  }
});

test('a message for some keys reaches each of their holders once, even if a peer holds several', () => {
  const cluster = new GroupCluster(3);
  cluster.grow(60);
  const order = cluster.inOrder();
  const holders = [3, 4, 20, 41, 59];
  const keys = holders.flatMap((i) => [order[i]!.self.id, keyAfter(order[i - 1]!.self.id)]);
  tell(cluster, order[7]!, keySetOf(keys.map(keyOnly)));
  const reached = order.filter(({ delivered }) => delivered.length > 0);
  expect(reached).toEqual(holders.map((i) => order[i]!));
  for (const { delivered } of reached) expect(delivered).toHaveLength(1);
});

test('a question gets one answer from each peer, and no keys are missing', () => {
  const cluster = new GroupCluster(4);
  cluster.grow(80);
  const gathered = ask(cluster, cluster.inhabitants[5]!, [fullRange]);
  expect(gathered.missing).toEqual([]);
  expect(answered(gathered)).toEqual(namesOf(cluster.inhabitants));
});

test('peers that crash during a question do not keep it from the peers after them', () => {
  const cluster = new GroupCluster(5);
  cluster.grow(80);
  const asker = cluster.inhabitants[0];
  const order = cluster.inOrder();
  // Among them are the peers to which the asker delegates long ranges: 16, 32 and 48 positions away.
  const victims = [3, 16, 19, 32, 40, 48, 61, 70].map((i) => order[(order.indexOf(asker!) + i) % order.length]!);
  cluster.universe.after(0.1, () => {
    for (const { host } of victims) host.crash();
  });
  let heardEarly = 0;
  cluster.universe.after(200, () => {
    heardEarly = cluster.alive.filter(({ delivered }) => delivered.length > 0).length;
  });
  const gathered = ask(cluster, asker!, [fullRange], 60_000);
  // The peers that had passed it to a crashed one sent it another way at once.
  expect(heardEarly).toBe(cluster.alive.length);
  expect(gathered.missing).toEqual([]);
  expect(answered(gathered)).toEqual(expect.arrayContaining(namesOf(cluster.alive)));
  for (const { delivered } of cluster.alive) expect(delivered).toHaveLength(1);
});

test('if one pair in ten cannot communicate, peers on branches are reached too', () => {
  const cluster = new GroupCluster(6);
  const { network, random } = cluster.universe;
  cluster.grow(1);
  cluster.grow(70, ({ host, self }, contact) => {
    const others = cluster.inOrder().filter((other) => other.host !== host);
    const successor = others.find((other) => other.self.id > self.id) ?? others[0];
    for (const other of others) {
      if (other !== successor && other !== contact && random.chance(0.1)) network.cut(host, other.host);
    }
  });
  const gathered = ask(cluster, cluster.inhabitants[0]!, [fullRange], 60_000);
  for (const { delivered } of cluster.inhabitants) expect(delivered.length).toBeLessThan(2);
  expect(answered(gathered)).toEqual(namesOf(cluster.inhabitants));
  expect(gathered.missing).toEqual([]);
});
