import { expect, test } from 'vitest';
import { LoggedState, startMs } from '../../../test/fixtures/store/loggedState.ts';
import type { Key, Range } from '../../foundation/base/index.ts';
import type { Command, SimpleCommand } from '../command/index.ts';
import { valueBytesMax } from './limits.ts';

const whole: Range = { from: '', to: undefined };

/** A value with this many zero bytes. */
function put(key: Key, length: number): SimpleCommand {
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return { kind: 'put', key, value: new Uint8Array(length), ...always };
}

function prepare(id: string, commands: readonly SimpleCommand[]): Command {
  const name = { id, beganMs: startMs, participants: [whole] };
  return { kind: 'prepare', name, pieces: [whole], checks: [], ranges: [], commands, how: { waits: false, steps: [] } };
}

test('error texts count too: the answers of many commands together fit into a message', () => {
  const cell = new LoggedState();
  for (const [key, length] of [
    ['a', valueBytesMax],
    ['b', valueBytesMax / 2 - 40],
  ] as const)
    cell.run(put(key, length));
  const commands = [
    put('x', 1),
    ...['a', 'b', ...Array<Key>(90_000).fill('b')].map((key) => ({ kind: 'get', key }) as const),
  ];
  const answer = cell.run({ kind: 'transaction', checks: [], ranges: [], commands });
  expect(answer).toMatchObject({ kind: 'error', problem: 'tooLarge', text: expect.stringContaining('was done') });
  expect(cell.read({ kind: 'get', key: 'x' })).toMatchObject({ kind: 'value' });
});

test('the write intents of a transaction must fit in a row: a larger transaction gets no vote and locks nothing', () => {
  const cell = new LoggedState();
  const large = (key: Key): SimpleCommand => put(key, valueBytesMax);
  expect(cell.run(prepare('t', [large('a'), large('b')]))).toMatchObject({ problem: 'tooLarge' });
  expect(cell.run(prepare('u', [large('a')]))).toMatchObject({ vote: 'yes' });
});

test('pages of several ranges are one answer, which must not exceed the size of a message', () => {
  const cell = new LoggedState();
  cell.run(put('a', valueBytesMax));
  const range = { kind: 'range', ...whole, rowsMax: 10, bytesMax: 1e9, withValues: true, isDown: false } as const;
  const answer = cell.run({ kind: 'transaction', checks: [], ranges: [], commands: [range, range] });
  expect(answer).toMatchObject({ answers: [{ kind: 'rows' }, { kind: 'error', problem: 'tooLarge' }] });
});
