import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyCommand } from '../../../../test/fixtures/store/anyCommand.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, type Key } from '../../../foundation/base/index.ts';
import type { Answer, Command, SimpleCommand } from '../../command/index.ts';
import { purgedPerBatchMin } from '../limits.ts';

function put(key: Key, value = 'new'): SimpleCommand {
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' } } as const;
  return { kind: 'put', key, value: bytesOfText(value), ...always, returnPrevious: false };
}

const add = (key: Key, name: string): Command => {
  const elements = [{ name, value: bytesOfText('') }];
  return { kind: 'collectionEdit', key, of: 'set', does: { kind: 'add', elements, whenAbsent: false } };
};

/** Mostly puts, as in a typical replay. */
const anyWork = fc.oneof(
  anyCommand,
  fc.constantFrom<Command>(...['a', 'ab', 'b'].flatMap((key) => [put(key), add(key, 'x'), add(key, 'y')])),
);
const anySteps = fc.array(fc.record({ passMs: fc.nat(20), commands: fc.array(anyWork, { maxLength: 6 }) }), {
  maxLength: 8,
});

function run(cell: LoggedState, steps: readonly { readonly passMs: number; readonly commands: Command[] }[]): Answer[] {
  return steps.flatMap(({ passMs, commands }) => {
    cell.timeMs += passMs;
    return commands.map((command) => cell.run(command));
  });
}

/** A cell that was restarted after a checkpoint. */
function restarted(before: (cell: LoggedState) => void, isReplaying: boolean): LoggedState {
  const cell = new LoggedState();
  before(cell);
  cell.checkpoint();
  const { storage, index, timeMs, sequence } = cell;
  const next = new LoggedState(storage, { index });
  Object.assign(next, { timeMs, sequence });
  next.state.hurry(isReplaying);
  return next;
}

function rowsOf(cell: LoggedState): unknown {
  cell.state.hurry(false);
  cell.state.seeAll();
  cell.checkpoint();
  return { rows: [...cell.storage.rows.entries('', undefined)], size: cell.state.size };
}

test('a replay gives the same answers and rows as on replicas that were not restarted', async () => {
  await fc.assert(
    fc.property(anySteps, anySteps, (before, after) => {
      const [replayed, other] = [true, false].map((is) => restarted((cell) => void run(cell, before), is));
      expect(run(replayed!, after)).toEqual(run(other!, after));
      expect(rowsOf(replayed!)).toEqual(rowsOf(other!));
    }),
    { numRuns: 300 },
  );
});

test('a replaced value does not count among the keys that expire', () => {
  const keys = Array.from({ length: 2 * purgedPerBatchMin }, (_, i) => `k${String(i).padStart(4, '0')}`);
  const before = (cell: LoggedState): void => {
    for (const key of keys) cell.run({ ...put(key), expiry: { kind: 'after', afterMs: 10 } } as Command);
  };
  const [replayed, other] = [true, false].map((is) => restarted(before, is));
  for (const cell of [replayed!, other!]) {
    for (const key of keys.slice(0, purgedPerBatchMin)) cell.run(put(key));
    cell.timeMs += 20;
    cell.apply([]);
  }
  expect(replayed!.state.size.keys).toBe(other!.state.size.keys);
  expect(rowsOf(replayed!)).toEqual(rowsOf(other!));
});

test('damage in a replaced value is found when it is looked up, and a checkpoint waits for that', () => {
  const cell = restarted((one) => void one.run(put('a', 'old')), true);
  for (const [row] of cell.storage.rows.entries('', undefined)) if (row.endsWith('a')) cell.storage.damaged.add(row);
  cell.run(put('a'));
  cell.state.hurry(false);
  expect([cell.state.isDamaged, cell.state.isCounted]).toEqual([false, false]);
  expect(() => cell.checkpoint()).toThrow('CELL-23');
  cell.state.seeAll();
  expect(cell.state.isDamaged).toBe(true);
});
