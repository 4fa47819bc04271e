import { expect, test } from 'vitest';
import { ask, problems, put, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText, textOfBytes } from '../../../foundation/base/index.ts';

const runMs = 600;

/** A Redis client that sends one command after the other for `runMs`. Returns the last word of each reply. */
function repeat(system, peer, commandOf) {
  const endMs = system.universe.nowMs + runMs;
  const replies = [];
  const send = () => connection.send(bytesOfText(`${commandOf(replies.length)}\r\n`));

  const connection = system.universe.connect(system.hosts[peer % 3], {
    data(bytes) {
      replies.push(textOfBytes(bytes).split('\r\n').at(-2));
      if (system.universe.nowMs < endMs) send();
    },
    closed: () => undefined,
  });
  send();

  return replies;
}

function twoCells() {
  const system = servingSystem(1);
  ask(system, { kind: 'border', at: 'm' });
  system.universe.runFor(1_000);
  return system;
}

test.for([
  ['BRPOPLPUSH waiting active 1', 1],
  ['BRPOPLPUSH waiting active 1', 12],
  ['BRPOP critical waiting 1', 1],
  ['BRPOP critical waiting 1', 12],
])('TX-31: %s over two cells serves %i consumers beside steady producers', ([command, count]) => {
  const system = twoCells();
  const producers = [0, 1].map((peer) => repeat(system, peer, (number) => `LPUSH waiting job-${peer}-${number}`));
  const consumers = Array.from({ length: count }, (_, peer) => repeat(system, peer, () => command));
  system.universe.runFor(runMs);

  const taken = consumers.flat();
  expect([...producers.flat(), ...taken].filter((reply) => reply.startsWith('-'))).toEqual([]);
  expect(Math.min(...producers.map(({ length }) => length))).toBeGreaterThan(5);
  expect(taken.length).toBeGreaterThan(5);
  expect(new Set(taken).size).toBe(taken.length);
  expect(problems(system)).toEqual([]);
});

test.for([
  ['INCR x', 'COPY x a REPLACE'],
  ['ZINCRBY x 1 member', 'ZUNIONSTORE a 1 x'],
])('TX-31: steady writers with %s do not hold up %s', ([write, command]) => {
  const system = twoCells();
  for (let peer = 0; peer < 2; peer++) repeat(system, peer, () => write);
  system.universe.runFor(100);

  const replies = repeat(system, 2, () => command);
  system.universe.runFor(runMs);

  expect(replies.slice(0, 5)).toEqual([':1', ':1', ':1', ':1', ':1']);
});

test.for([0, 1, 2])('TX-31: writers that do not wait for their replies do not hold up a COPY at peer %i', (peer) => {
  const system = twoCells();
  const write = () => {
    system.ask(put('x', 'value'), 5_000, () => undefined);
    system.after(0.25, write);
  };
  write();
  system.universe.runFor(20);

  const replies = repeat(system, peer, () => 'COPY x a REPLACE');
  system.universe.runFor(runMs, () => replies.length === 3);

  expect(replies).toEqual([':1', ':1', ':1']);
});

test.for([0, 1, 2])('each element is in one list after peer %i has died among moves', (victim) => {
  const system = twoCells();
  const survivor = (victim + 1) % 3;
  const pushes = repeat(system, survivor, (number) => `LPUSH waiting ${number}`);
  for (let peer = 0; peer < 6; peer++) repeat(system, peer, () => 'RPOPLPUSH waiting active');

  system.universe.runFor(runMs / 2);
  system.kill(system.hosts[victim]);
  system.universe.runFor(10_000);

  const elementsOf = (key) => {
    const { answer } = ask(system, {
      kind: 'collectionRead',
      key,
      of: 'list',
      at: { kind: 'slice', first: 0, last: -1 },
    });
    return answer.elements.map(({ value }) => Number(textOfBytes(value)));
  };
  expect(['waiting', 'active'].flatMap(elementsOf).reverse()).toEqual([...pushes.keys()]);
  expect(problems(system)).toEqual([]);
});
