import { expect, test } from 'vitest';
import type { Command } from '../store/command/index.ts';
import type { Reply } from '../store/router/index.ts';
import { SimulatedSystem } from './simulatedSystem.ts';

/** Maximum time for an operation, once the peers have noticed that a link is cut. */
const timeoutMs = 1_500;

/** Two cells: peer b leads the one below `m`, and c the other. */
function system(seed: number, isReleased: boolean): SimulatedSystem {
  const upgradesFromMs = isReleased ? Number.POSITIVE_INFINITY : undefined;
  const subject = new SimulatedSystem({ seed, peers: 3, reads: 'lease', upgradesFromMs });
  subject.universe.runFor(5_000);
  ask(subject, { kind: 'border', at: 'm' });
  subject.universe.runFor(2_000);
  ask(subject, { kind: 'arrange', at: 'a', wish: { kind: 'lead', peer: 'b' } });
  ask(subject, { kind: 'arrange', at: 'z', wish: { kind: 'lead', peer: 'c' } });
  subject.universe.runFor(2_000);
  return subject;
}

function ask(subject: SimulatedSystem, command: Command, via?: string, limitMs = 10_000): Reply | 'lost' {
  let reply: Reply | 'lost' = 'lost';
  let isOver = false;
  const done = (told: Reply | 'lost'): void => {
    reply = told;
    isOver = true;
  };
  subject.ask(command, limitMs, done, via);
  subject.universe.runFor(limitMs + 500, () => isOver);
  return reply;
}

const kindOf = (reply: Reply | 'lost'): string => (reply === 'lost' ? reply : reply.kind);
const both: Command = {
  kind: 'transaction',
  checks: [],
  ranges: [],
  commands: ['a', 'z'].map((key) => ({ kind: 'increment', key, by: 1 })),
};

test('if the link between two leaders is cut, a third peer completes transactions, and keys are soon unlocked', () => {
  const subject = system(1, true);
  const [, b, c] = subject.hosts;
  subject.universe.network.cut(b!, c!);
  subject.universe.runFor(5_000);
  for (let i = 0; i < 5; i++) {
    // The transaction cannot complete through b, but must not lock the key for as long as b retries.
    subject.ask(both, 4_000, () => undefined, 'b');
    subject.universe.runFor(400);
    expect(kindOf(ask(subject, { kind: 'get', key: 'a' }, 'a', timeoutMs))).toBe('done');
    subject.universe.runFor(4_000);
  }
});

test('from feature level 1 on requests go through a third peer if the direct link is cut', () => {
  const subject = system(2, false);
  const [, b, c] = subject.hosts;
  subject.universe.network.cut(b!, c!);
  subject.universe.runFor(5_000);
  for (const via of ['a', 'b', 'c']) {
    for (let i = 0; i < 5; i++) expect(kindOf(ask(subject, both, via, timeoutMs))).toBe('done');
    expect(kindOf(ask(subject, { kind: 'get', key: 'z' }, via, timeoutMs))).toBe('done');
  }
  expect(ask(subject, { kind: 'get', key: 'a' }, 'a')).toMatchObject({
    answer: { kind: 'value', value: new Uint8Array([0x31, 0x35]) },
  });
});
