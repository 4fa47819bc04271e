import { expect, test } from 'vitest';
import { bytesOfText, textOfBytes } from '../../foundation/base/index.ts';
import { SimulatedSystem } from '../../simulator/simulatedSystem.ts';
import { type Command, commandBytesMax, type SimpleCommand } from '../command/index.ts';
import { valueBytesMax } from '../state/index.ts';
import type { Reply } from './storePort.ts';

function system(): SimulatedSystem {
  const subject = new SimulatedSystem({ seed: 1, peers: 3, reads: 'lease' });
  subject.universe.runFor(4_000);
  return subject;
}

/** Sends a command, lets time pass, and returns the reply. */
function ask(subject: SimulatedSystem, command: Command, via?: string): Reply | 'lost' | undefined {
  let reply: Reply | 'lost' | undefined;
  const told = (one: Reply | 'lost'): void => {
    reply = one;
  };
  subject.ask(command, 20_000, told, via);
  subject.universe.runFor(21_000, () => reply !== undefined);
  return reply;
}

/** Everything that a Redis client receives within a second. */
function askRedis(subject: SimulatedSystem, ...requests: readonly (readonly string[])[]): string {
  let replies = '';
  const connection = subject.universe.connect(subject.hosts[0]!, {
    data: (bytes) => {
      replies += textOfBytes(bytes);
    },
    closed: () => undefined,
  });
  for (const words of requests) {
    const bulks = words.map((word) => `$${word.length}\r\n${word}\r\n`);
    connection.send(bytesOfText(`*${words.length}\r\n${bulks.join('')}`));
  }
  subject.universe.runFor(1_000);
  connection.close();
  return replies;
}

function put(key: string, bytes: number): SimpleCommand {
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return { kind: 'put', key, value: new Uint8Array(bytes), ...always };
}

function multi(...commands: SimpleCommand[]): Command {
  return { kind: 'transaction', checks: [], ranges: [], commands };
}

function faultsOf(subject: SimulatedSystem): string[] {
  return subject.universe.faults.map(({ fault }) => String(fault.error));
}

const tooLarge = {
  kind: 'done',
  answer: { kind: 'error', problem: 'tooLarge', text: expect.stringContaining('Send fewer or smaller values') },
};

test('a command that is too large for a message is refused with a reason, and no peer fails', () => {
  const subject = system();
  const many = Array.from({ length: 20 }, (_, i) => put(`k${i}`, 1_000_000));
  expect(ask(subject, put('k', 17_000_000))).toMatchObject(tooLarge);
  expect(ask(subject, multi(...many))).toMatchObject(tooLarge);
  // Each score takes one byte in the Redis request, and eight in a message between peers.
  const scored = Array.from({ length: 500_000 }, (_, i) => ['1', i.toString(36)]).flat();
  const adds = ['a', 'b', 'c'].map((key) => ['ZADD', key, ...scored]);
  const replies = askRedis(subject, ['MULTI'], ...adds, ['EXEC'], ['EXISTS', 'a']);
  expect(replies).toMatch(/^\+OK\r\n(\+QUEUED\r\n){3}-ERR the command takes \d+ bytes, .* smaller values\r\n:0\r\n$/);
  expect(faultsOf(subject)).toEqual([]);
});

test('the largest valid commands are executed by all members, in one cell and over two', () => {
  const subject = system();
  const largest = multi(put('a', valueBytesMax), put('z', commandBytesMax - valueBytesMax - 100));
  expect(ask(subject, largest)).toMatchObject({ answer: { kind: 'executed' } });
  expect(ask(subject, { kind: 'border', at: 'm' })).toMatchObject({ kind: 'done' });
  subject.universe.runFor(1_000);
  expect(subject.cells).toBe(2);
  expect(ask(subject, largest)).toMatchObject({ answer: { kind: 'executed' } });
  const upper = multi(put('a', 1), put('x', valueBytesMax), put('z', commandBytesMax - valueBytesMax - 100));
  expect(ask(subject, upper)).toMatchObject({ answer: { kind: 'executed' } });
  subject.universe.runFor(5_000);
  expect(subject.gaps()).toEqual([]);
  expect(faultsOf(subject)).toEqual([]);
});

test('a command that becomes too large on its way to several cells is refused with a reason, and no peer fails', () => {
  const subject = system();
  ask(subject, { kind: 'border', at: 'm' });
  subject.universe.runFor(1_000);
  // To store the result for sets in another cell, that cell is asked for their versions and members, so each key is
  // sent twice.
  const keys = Array.from({ length: 9_000 }, (_, i) => `z${i}`.padEnd(1_000, '.'));
  const refused = { kind: 'refused', reason: expect.stringContaining('fewer or smaller values') };
  for (const { name } of subject.hosts) {
    expect(ask(subject, { kind: 'combineInto', keys, how: 'union', to: 'a' }, name)).toMatchObject(refused);
  }
  expect(faultsOf(subject)).toEqual([]);
});
