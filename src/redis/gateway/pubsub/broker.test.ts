import { expect, test } from 'vitest';
import { bytesOfText, encode, parse, Random, textOfBytes } from '../../../foundation/base/index.ts';
import { Client } from '../client.ts';
import { Broker } from './broker.ts';
import { pubsubMessage } from './messages.ts';
import { topicOf } from './topics.ts';

const channel = (name) => topicOf('channel', '', name);

/** Brokers in virtual time. A faulty network loses, repeats and delays messages. */
class Cluster {
  isFaulty = false;
  nowMs = 0;
  sent = [];
  /** Peers that ignore the protocol. */
  deaf = new Set();
  brokers = new Map();
  inboxes = new Map();
  #generations = new Map();
  #events = [];

  constructor(seed, names = ['a', 'b', 'c']) {
    this.random = new Random(seed);
    for (const name of names) this.start(name);
  }

  /** The others learn of the new generation after `delayMs`. */
  start(name, delayMs = 0) {
    const broker = new Broker({
      nowMs: () => this.nowMs,
      after: (ms, run) => this.#after(ms, () => this.brokers.get(name) === broker && run()),
      atTurnEnd: (run) => this.#after(0, run),
      send: (to, message) => this.#send(name, to, message),
      push: (client, bytes) => this.inboxes.get(client).push(textOfBytes(bytes).split('\r\n').at(-2)),
    });
    this.brokers.set(name, broker);
    this.#generations.set(name, this.random.below(2 ** 30));
    const show = (self) => {
      const peers = [...this.#generations].map(([id, generation]) => ({
        id,
        address: id,
        generation,
        status: 'alive',
      }));
      this.brokers.get(self).onView({ self, peers });
    };
    show(name);
    for (const other of this.brokers.keys()) this.#after(delayMs, () => show(other));
    this.run(0);
  }

  run(ms) {
    const endMs = this.nowMs + ms;
    while (this.#events[0]?.atMs <= endMs) {
      const { atMs, run } = this.#events.shift();
      this.nowMs = atMs;
      run();
    }
    this.nowMs = endMs;
  }

  /** Runs until the callback of `start` is called, and returns its argument. */
  wait(start) {
    const results = [];
    start((result) => results.push(result));
    for (let ms = 0; results.length === 0; ms++) {
      expect(ms).toBeLessThan(1_500);
      this.run(1);
    }
    return results[0];
  }

  subscribe(name, topics) {
    const client = new Client(0, '', 0);
    const broker = this.brokers.get(name);
    this.inboxes.set(client, []);
    for (const topic of topics) broker.subscriptions.add(client, topic);
    this.wait((done) => broker.whenKnown(done));
    return client;
  }

  publish(name, topic, text) {
    return this.wait((done) => this.brokers.get(name).publish(topic, bytesOfText(text), done));
  }

  #send(from, to, message) {
    this.sent.push(`${message.kind} ${from}${to}`);
    const bytes = encode(pubsubMessage, message);
    const copies = this.deaf.has(to) ? 0 : this.isFaulty ? this.random.pick([0, 1, 1, 1, 2]) : 1;
    for (let i = 0; i < copies; i++)
      this.#after(this.isFaulty ? this.random.below(400) : 1, () =>
        this.brokers.get(to).receive(from, parse(pubsubMessage, bytes).value),
      );
  }

  #after(ms, run) {
    const atMs = this.nowMs + ms;
    this.#events.splice(this.#events.findLastIndex((one) => one.atMs <= atMs) + 1, 0, { atMs, run });
  }
}

test('messages go only to peers with subscribers, and an idle system sends nothing', () => {
  const cluster = new Cluster(1);
  cluster.run(10_000);
  expect(cluster.sent).toEqual([]);
  cluster.subscribe('b', [topicOf('pattern', '', 'n*'), channel('news')]);
  expect(cluster.publish('a', channel('news'), 'first')).toBe(2);
  cluster.run(10);
  cluster.sent = [];
  expect([cluster.publish('a', channel('now'), 'x'), cluster.publish('a', channel('other'), 'x')]).toEqual([1, 0]);
  cluster.run(10_000);
  expect(cluster.sent).toEqual(['publish ab', 'result ba']);
});

test('counts and lists cover all peers, also with more topics than one batch holds', () => {
  const cluster = new Cluster(1);
  const many = Array.from({ length: 2_500 }, (_, i) => channel(`c${i}`));
  cluster.subscribe('b', [channel('first')]);
  cluster.run(10);
  cluster.subscribe('b', many);
  expect(cluster.publish('a', many.at(-1), 'x')).toBe(1);
  cluster.subscribe('c', [many[0]]);
  const broker = cluster.brokers.get('a');
  expect(cluster.wait((done) => broker.count([many[0], many[1], channel('')], done))).toEqual([2, 1, 0]);
  expect(cluster.wait((done) => broker.list(channel('c?'), done))).toEqual(many.slice(0, 10));
});

test('only the first command waits for a peer that ignores the protocol', () => {
  const cluster = new Cluster(1);
  cluster.deaf.add('c');
  cluster.subscribe('a', [channel('x')]);
  const beganMs = cluster.nowMs;
  cluster.subscribe('a', [channel('y')]);
  expect(cluster.publish('a', channel('y'), 'x')).toBe(1);
  expect(cluster.nowMs - beganMs).toBeLessThan(10);
});

test.each([0, 5_000])('PUB-2 holds after a restart that the others learn of after %i ms', (delayMs) => {
  const cluster = new Cluster(1);
  cluster.subscribe('b', [channel('old')]);
  cluster.start('b', delayMs);
  cluster.subscribe('b', [channel('new')]);
  expect(cluster.publish('a', channel('new'), 'x')).toBe(1);
  cluster.start('a', delayMs);
  expect(cluster.publish('a', channel('new'), 'x')).toBe(1);
});

test.each(Array.from({ length: 60 }, (_, i) => i))('PUB-2 and PUB-3 hold with faults (seed %i)', (seed) => {
  const cluster = new Cluster(seed);
  const { random, brokers, inboxes } = cluster;
  const names = [...brokers.keys()];
  const topics = ['x', 'y', 'z'].map(channel);
  let subscribers = [];
  cluster.isFaulty = true;
  for (let step = 0; step < 150; step++) {
    const name = random.pick(names);
    const topic = random.pick(topics);
    const draw = random.fraction();
    if (draw < 0.2) subscribers.push({ name, topic, client: cluster.subscribe(name, [topic]) });
    else if (draw < 0.9) brokers.get(name).publish(topic, bytesOfText(`${name} ${step}`), () => {});
    else {
      const gone = subscribers.filter((one) => one.name === name && (draw > 0.97 || one.topic === topic));
      if (draw > 0.97) cluster.start(name, random.below(500));
      else for (const { client } of gone) brokers.get(name).subscriptions.removeAll(client);
      // Order holds within the generation of a publisher.
      if (draw > 0.97) cluster.run(500);
      subscribers = subscribers.filter((one) => !gone.includes(one));
    }
    cluster.run(random.below(50));
  }
  cluster.isFaulty = false;
  cluster.run(10_000);
  for (const name of names)
    for (const topic of topics) {
      const receivers = subscribers.filter((one) => one.topic === topic);
      cluster.publish(name, topic, `${name} 1000`);
      cluster.run(5);
      expect(receivers.map(({ client }) => inboxes.get(client).at(-1))).toEqual(receivers.map(() => `${name} 1000`));
    }
  for (const inbox of inboxes.values())
    for (const name of names) {
      const steps = inbox.filter((text) => text.startsWith(name)).map((text) => Number(text.slice(2)));
      expect(steps).toEqual([...new Set(steps)].sort((a, b) => a - b));
    }
});
