import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, levelFor } from '../../../foundation/base/index.ts';
import type { Command, SimpleCommand } from '../../command/index.ts';
import { claimMs } from '../limits.ts';

const pop: SimpleCommand = { kind: 'popFirst', keys: ['q'], of: 'list', count: 1, atEnd: false };
const does = { kind: 'push', values: [bytesOfText('x')], atEnd: true, whenPresent: false } as const;
const push: Command = { kind: 'collectionEdit', key: 'q', of: 'list', does };

function wait(waiter: string, leaseMs = 60_000, target?: string): SimpleCommand {
  return { kind: 'wait', key: 'q', of: 'list', waiter, leaseMs, target };
}

function attempt(waiter: string): Command {
  return { kind: 'transaction', checks: [], ranges: [], commands: [wait(waiter), pop] };
}

function cellAfter(...commands: Command[]): LoggedState {
  const cell = new LoggedState().raise(levelFor.waiters);
  for (const command of commands) cell.run(command);
  return cell;
}

/** Whether an ordinary pop has to wait. If not, it is executed. */
function isClaimed(cell: LoggedState): boolean {
  return cell.apply([{ sequence: cell.sequence++, command: pop }])[0]!.kind === 'locked';
}

test('TX-26: elements are kept for the blocked clients, one each, while pushes go on', () => {
  const cell = cellAfter(wait('a'), wait('b'), push, push, push);
  for (const waiter of ['a', 'b']) {
    expect(isClaimed(cell)).toBe(true);
    expect(cell.run(attempt(waiter))).toMatchObject({ answers: [{ kind: 'ok' }, { kind: 'popped' }] });
  }
  expect(cell.run(pop).kind).toBe('popped');
});

test('a client whose attempt finds nothing stays registered', () => {
  expect(isClaimed(cellAfter(wait('a'), wait('b'), push, attempt('a'), attempt('b'), push))).toBe(true);
});

test('a claim survives a restart, and ends if its client does not come', () => {
  const cell = cellAfter(wait('a'), push);
  cell.checkpoint();
  cell.state.load(cell.range);
  expect([isClaimed(cell), cell.state.nextExpiryMs()]).toEqual([true, cell.timeMs + claimMs]);
  cell.timeMs += claimMs;
  expect(isClaimed(cell)).toBe(false);
  cell.run(push);
  expect(isClaimed(cell)).toBe(false);
});

test('nothing is kept for a client that has left or timed out, or after a split', () => {
  expect(isClaimed(cellAfter(wait('a'), push, wait('a', 0)))).toBe(false);
  const late = cellAfter(wait('a', 10));
  late.timeMs += 10;
  late.run(push);
  expect(isClaimed(late)).toBe(false);
  const divided = cellAfter(wait('a'), push);
  divided.split('2', 'x');
  expect(isClaimed(divided)).toBe(false);
  expect(divided.run(wait('a', 1_000, 'z')).kind).toBe('notDone');
});

test('UP-3: a lower feature level registers no client', () => {
  expect(new LoggedState().raise(levelFor.waiters - 1).run(wait('a')).kind).toBe('notDone');
});
