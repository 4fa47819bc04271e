import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, contains, must } from '../../../foundation/base/index.ts';
import { type Answer, type ChangePosition, type Command, isRead, rangeOf } from '../../../store/command/index.ts';
import { unlessTouched } from './watches.ts';

const nothingDone = '*-1\r\n';
const done = '*1\r\n+OK\r\n';

/** The reply to EXEC for a client that watches the missing key `x`, after other clients ran these commands. */
function execAfter(...lines: string[]): string {
  const gateway = new TestGateway();
  const one = gateway.connect();
  const other = gateway.connect();
  one.send('WATCH x\r\n');
  for (const line of lines) other.send(`${line}\r\n`);
  one.send('MULTI\r\nSET copy 1\r\n');
  one.replies();
  one.send('EXEC\r\n');
  return one.replies();
}

test('EXEC does nothing if a watched missing key was written and deleted again', () => {
  const gateway = new TestGateway();
  const one = gateway.connect();
  const other = gateway.connect();
  one.send('WATCH x\r\n');
  other.send('SET x 1\r\n');
  one.send('GET x\r\n');
  other.send('DEL x\r\n');
  one.send('MULTI\r\nSET copy 1\r\nEXEC\r\nGET copy\r\n');
  expect(one.replies()).toBe(`+OK\r\n$1\r\n1\r\n+OK\r\n+QUEUED\r\n${nothingDone}$-1\r\n`);
  expect(execAfter('SADD x a', 'SREM x a')).toBe(nothingDone);
  expect(execAfter('SET x 1', 'FLUSHALL')).toBe(nothingDone);
  expect(execAfter('SET x 1')).toBe(nothingDone);
});

test('EXEC succeeds if a watched missing key was not written', () => {
  expect(execAfter()).toBe(done);
  expect(execAfter('SET w 1', 'SET y 1', 'DEL x', 'SREM x a', 'PERSIST x', 'FLUSHALL')).toBe(done);
});

test('EXEC does nothing if the history of changes since WATCH is no longer complete', () => {
  const some = `MSET${' k 1'.repeat(2_000)}`;
  expect(execAfter(some)).toBe(done);
  expect(execAfter(...Array.from({ length: 9 }, () => some))).toBe(nothingDone);
});

test('a key that is watched twice is watched from the first time on', () => {
  const gateway = new TestGateway();
  const one = gateway.connect();
  const other = gateway.connect();
  one.send('WATCH x\r\n');
  other.send('SET x 1\r\nDEL x\r\n');
  one.send('WATCH x\r\nMULTI\r\nSET copy 1\r\n');
  one.replies();
  one.send('EXEC\r\n');
  expect(one.replies()).toBe(nothingDone);
});

const expiry = { kind: 'never' } as const;
const put: Command = {
  kind: 'put',
  key: 'x',
  value: bytesOfText('1'),
  when: { kind: 'always' },
  expiry,
  returnPrevious: false,
};
const remove: Command = { kind: 'delete', keys: ['x'] };

/** The answer of the current cells to a command. */
function answer(cells: readonly LoggedState[], command: Command): Answer {
  const cell = must(
    cells.find(({ range }) => contains(range, rangeOf(command)!.from)),
    'no cell holds the key',
  );
  return (isRead(command) ? cell.read(command) : cell.run(command)) as Answer;
}

function placeOfNow(cells: readonly LoggedState[]): ChangePosition {
  const limits = { rowsMax: 1, bytesMax: 1, waits: false, locks: false };
  const now = answer(cells, { kind: 'changes', from: 'x', to: undefined, since: undefined, ...limits });
  return (now as Answer & { kind: 'changes' }).next;
}

/** The result of a transaction that comes after a position. */
function outcome(cells: readonly LoggedState[], place: ChangePosition): string {
  const transaction: Command = { kind: 'transaction', checks: [{ key: 'x', version: 0 }], ranges: [], commands: [] };
  const plan = unlessTouched(new Map([['x', place]]), {
    kind: 'ask',
    command: transaction,
    renderReply: () => undefined,
  });
  for (let command: Command | undefined = plan.command; ;) {
    const last = answer(cells, command);
    command = plan.next!(last);
    if (command === undefined) return last.kind;
  }
}

/** Splits a cell below the watched key. */
function split(whole: LoggedState): LoggedState[] {
  const past = whole.split('upper', 'm');
  whole.storage.settle();
  const upper = new LoggedState(whole.storage, {
    cell: 'upper',
    range: { from: 'm', to: undefined },
    index: whole.index,
  });
  upper.state.history = past;
  return [whole, upper];
}

test('a write and delete of the watched key is detected across a split and a merge of its cell', () => {
  for (const touched of ['never', 'before the split', 'between', 'after the merge']) {
    const whole = new LoggedState();
    const touch = (cells: readonly LoggedState[], when: string): void => {
      if (when === touched) for (const command of [put, remove]) answer(cells, command);
    };
    const place = placeOfNow([whole]);
    touch([whole], 'before the split');
    const [lower, upper] = split(whole) as [LoggedState, LoggedState];
    touch([lower, upper], 'between');
    const isSeen = touched === 'before the split' || touched === 'between';
    expect([touched, outcome([lower, upper], place)]).toEqual([touched, isSeen ? 'changes' : 'executed']);
    lower.absorb(upper);
    touch([lower], 'after the merge');
    expect([touched, outcome([lower], place)]).toEqual([touched, touched === 'never' ? 'executed' : 'changes']);
  }
});
