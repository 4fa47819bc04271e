import { Socket } from 'node:net';
import { expect, test } from 'vitest';
import { BusyReceiver } from './busyReceiver.ts';
import { sealSignal } from './busySignal.ts';

test('only a new signal of a member with the secret counts (BUSY-3)', () => {
  const heard: number[] = [];
  const receiver = new BusyReceiver({
    secrets: () => ['ours', 'ours'],
    generationOf: (peer) => (peer === 'a' ? 7 : undefined),
    onSignal: ({ sequence }) => heard.push(sequence),
  });
  const signal = (sequence: number, peer = 'a', secret = 'ours', generation = 7): string =>
    sealSignal({ peer, generation, sequence, turn: 1, mustRelay: false }, [secret, secret]);

  for (const digits of [
    signal(2),
    signal(2),
    signal(1),
    signal(3, 'x'),
    signal(4, 'a', 'theirs'),
    signal(9, 'a', 'ours', 6),
    'ab',
    signal(5),
  ]) {
    const tcp = new Socket();
    receiver.accept(tcp, digits);
    tcp.destroy();
  }

  expect(heard).toEqual([2, 5]);
});
