import { expect, test } from 'vitest';
import type { World } from '../world/index.ts';
import { Founding } from './founding.ts';
import type { FirstMember, FoundingMessage } from './foundingMessages.ts';

const peers = ['a:1', 'b:1', 'c:1'];

/** A peer that creates a system with the other peers of its list. The test plays the other peers. */
class Beginner {
  readonly sent: { readonly to: string; readonly message: FoundingMessage }[] = [];
  readonly troubles: string[] = [];
  began: { readonly systemId: string; readonly members: readonly FirstMember[] } | undefined;
  readonly founding: Founding;
  #again: (() => void) | undefined;

  constructor(address: string, list = peers) {
    let drawn = 0;
    const world = {
      entropy: { hex: () => `${address}-${++drawn}` },
      log: { note: () => undefined },
      timer: {
        after: (_: number, ref: { tell: () => void }) => {
          this.#again = () => ref.tell();
        },
      },
    } as unknown as World;
    this.founding = new Founding(
      world,
      { id: `${address}#1`, address },
      { peers: list, members: 3 },
      {
        sendFounding: (to, message) => this.sent.push({ to, message }),
        ref: (handler) => ({ tell: handler }) as never,
        trouble: (reason) => this.troubles.push(reason),
        begin: (systemId, members) => {
          this.began = { systemId, members };
          this.founding.done();
        },
        join: () => undefined,
      },
    );
  }

  /** Runs `rounds` rounds of questions. */
  ask(rounds = 1): void {
    for (let i = 0; i < rounds; i++) {
      if (this.#again === undefined) this.founding.ask();
      else this.#again();
    }
  }

  /** The last message that it sent, if it has that kind. */
  last<K extends FoundingMessage['kind']>(kind: K): FoundingMessage & { readonly kind: K } {
    return this.sent.map(({ message }) => message).findLast((one) => one.kind === kind) as never;
  }
}

function question(run: string): FoundingMessage {
  return { kind: 'ask', peer: 'a#1', at: 'b:1', run, nonce: `nonce of ${run}`, peers, mayBegin: true };
}

test('the first peer creates the system when all others have confirmed in this run that they are empty', () => {
  const a = new Beginner('a:1');
  a.ask();
  const { nonce } = a.last('ask');
  a.founding.receive('b:1', { kind: 'empty', peer: 'b#7', at: 'b:1', nonce, own: 'n-b' });
  a.founding.receive('c:1', { kind: 'empty', peer: 'c#7', at: 'c:1', nonce: 'of an earlier run', own: 'n-c' });
  expect(a.began).toBeUndefined();
  a.founding.receive('c:1', { kind: 'empty', peer: 'c#7', at: 'c:1', nonce, own: 'n-c' });
  expect(a.began?.members.map(({ id }) => id)).toEqual(['a:1#1', 'b#7', 'c#7']);
  const told = a.sent.filter(({ message }) => message.kind === 'begin');
  expect(told.map(({ to, message }) => [to, 'nonce' in message && message.nonce])).toEqual([
    ['b:1', 'n-b'],
    ['c:1', 'n-c'],
  ]);
});

test('FND-1: a peer that answered a new run of the first peer ignores older messages', () => {
  const b = new Beginner('b:1');
  b.founding.receive('a:1', question('run 1'));
  const old = b.last('empty').own;
  b.founding.receive('a:1', question('run 2'));
  const { own } = b.last('empty');
  const members = [{ id: 'b:1#1', address: 'b:1' }];
  b.founding.receive('a:1', { kind: 'begin', nonce: old, systemId: 'old', members });
  expect(b.began).toBeUndefined();
  b.founding.receive('a:1', { kind: 'begin', nonce: own, systemId: 'new', members });
  expect(b.began?.systemId).toBe('new');
});

test('the reason for waiting is reported: silent peers, different lists, an address that is not in the list', () => {
  const a = new Beginner('a:1');
  a.ask(8);
  expect(a.troubles).toEqual([expect.stringContaining('waiting for the peers at b:1, c:1')]);
  a.founding.receive('b:1', {
    ...(question('x') as FoundingMessage & { kind: 'ask' }),
    peer: 'b#1',
    peers: ['b:1', 'a:1'],
  });
  a.ask(8);
  expect(a.troubles[1]).toContain('b:1 was started with --join b:1,a:1');

  const stranger = new Beginner('d:1');
  stranger.ask();
  for (const at of peers) {
    const { nonce } = stranger.last('ask');
    stranger.founding.receive(at, { kind: 'empty', peer: `${at}#7`, at, nonce, own: 'n' });
  }
  stranger.ask(7);
  expect(stranger.troubles).toEqual([expect.stringContaining('listens at d:1, which is not in --join')]);
  expect(stranger.began).toBeUndefined();
});
