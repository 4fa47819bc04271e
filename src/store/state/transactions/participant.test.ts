import { expect, test } from 'vitest';
import { LoggedState, startMs } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, type Key, keyAfter, type Range } from '../../../foundation/base/index.ts';
import type { Answer, Command, SimpleCommand, TransactionName } from '../../command/index.ts';
import { overdueMax, overdueMs, purgedPerBatchMin, transactionKeepMs, valueBytesMax } from '../limits.ts';
import { timeOfVersion } from '../versions.ts';

const whole: Range = { from: '', to: undefined };

function put(key: Key, value: string, afterMs?: number): SimpleCommand {
  const expiry = afterMs === undefined ? ({ kind: 'never' } as const) : ({ kind: 'after', afterMs } as const);
  return { kind: 'put', key, value: bytesOfText(value), when: { kind: 'always' }, expiry, returnPrevious: false };
}

function nameOf(id: string, participants: readonly Range[] = [whole]): TransactionName {
  return { id, beganMs: startMs, participants };
}

interface PrepareOptions {
  readonly name?: TransactionName;
  readonly checks?: readonly { readonly key: Key; readonly version: number }[];
  readonly commands?: readonly SimpleCommand[];
  readonly waits?: boolean;
  readonly steps?: readonly number[];
}

function prepare(id: string, options: PrepareOptions = {}): Command {
  const { name = nameOf(id), checks = [], commands = [], waits = false, steps = [] } = options;
  return { kind: 'prepare', name, pieces: name.participants, checks, ranges: [], commands, how: { waits, steps } };
}

function settle(id: string, version: number): Command {
  return { kind: 'settle', within: whole, outcomes: [{ id, version }] };
}

function inquire(id: string): Command {
  return { kind: 'inquire', name: nameOf(id), pieces: [whole] };
}

function voteOf(answer: Answer): string {
  return answer.kind === 'voted' ? answer.vote : answer.kind;
}

function versionOf(answer: Answer): number {
  if (answer.kind !== 'voted') throw new Error(answer.kind);
  return answer.version;
}

/** The result of the command, 'locked' if it was not executed. */
function tryOut(cell: LoggedState, command: Command): string {
  const [result] = cell.apply([{ sequence: cell.sequence++, command }]);
  return result!.kind === 'done' ? result!.answer.kind : result!.kind;
}

function textOf(cell: LoggedState, key: Key): string {
  const answer = cell.read({ kind: 'get', key });
  if (typeof answer === 'string') return answer;
  return answer.kind === 'value' ? new TextDecoder().decode(answer.value) : answer.kind;
}

test('prepared writes are not visible, and then take effect with the version of the transaction', () => {
  const cell = new LoggedState();
  cell.run(put('a', '1'));
  const vote = cell.run(prepare('t', { commands: [put('a', '2'), { kind: 'get', key: 'a' }] }));
  expect(vote).toMatchObject({ vote: 'yes', answers: [{ kind: 'ok' }, { value: bytesOfText('2') }] });
  expect(() => textOf(cell, 'a')).toThrow('locked');
  expect(tryOut(cell, put('a', '3'))).toBe('locked');
  const version = versionOf(vote) + 5;
  cell.run(settle('t', version));
  expect(cell.read({ kind: 'get', key: 'a' })).toMatchObject({ value: bytesOfText('2'), version });
  expect(cell.state.version).toBeGreaterThanOrEqual(version);
});

test('a backup waits for the transactions that were voted for before it was requested, and for no others', () => {
  const cell = new LoggedState();
  cell.run(prepare('t', { commands: [put('a', '1')] }));
  const requestedMs = cell.state.timeMs;
  cell.timeMs += 10;
  const later = cell.run(prepare('u', { commands: [put('b', '1')] }));
  expect(cell.state.isDecidedUpTo(requestedMs)).toBe(false);
  cell.run(settle('t', versionOf(later)));
  expect(cell.state.isDecidedUpTo(requestedMs)).toBe(true);
  expect(cell.state.isDecidedUpTo(cell.state.timeMs)).toBe(false);
});

test('an aborted transaction leaves nothing behind', () => {
  const cell = new LoggedState();
  cell.run(put('a', '1', 1000));
  const before = cell.state.size;
  cell.run(prepare('t', { commands: [{ kind: 'delete', keys: ['a'] }, put('b', '2', 50), put('a', 'long', 70)] }));
  expect(cell.state.size).toEqual(before);
  expect(cell.state.nextExpiryMs()).toBe(startMs + 1000);
  cell.run(settle('t', 0));
  expect([textOf(cell, 'a'), textOf(cell, 'b')]).toEqual(['1', 'missing']);
  expect(voteOf(cell.run(inquire('t')))).toBe('barred');
});

test('keys that a transaction has read can be read and not written by others', () => {
  const cell = new LoggedState();
  cell.run(put('a', '1'));
  cell.run(prepare('t', { commands: [{ kind: 'get', key: 'a' }] }));
  cell.run(prepare('u', { commands: [{ kind: 'get', key: 'a' }, put('c', '2')] }));
  expect(textOf(cell, 'a')).toBe('1');
  expect(tryOut(cell, put('a', '2'))).toBe('locked');
  cell.run(settle('t', 0));
  expect(tryOut(cell, put('a', '2'))).toBe('locked');
  cell.run(settle('u', 0));
  expect(tryOut(cell, put('a', '2'))).toBe('ok');
});

test('no key is added to a range that a transaction has read, and no range that it writes to can be read', () => {
  const cell = new LoggedState();
  const range = {
    kind: 'range',
    from: 'b',
    to: 'd',
    rowsMax: 9,
    bytesMax: 99,
    isDown: false,
    withValues: true,
  } as const;
  cell.run(prepare('t', { commands: [range] }));
  expect(tryOut(cell, put('c', '1'))).toBe('locked');
  expect(tryOut(cell, { kind: 'clear' })).toBe('locked');
  expect(tryOut(cell, put('d', '1'))).toBe('ok');
  cell.run(settle('t', 0));
  cell.run(prepare('u', { commands: [put('c', '1')] }));
  expect(() => cell.read(range)).toThrow('locked');
  expect(() => cell.read({ ...range, to: 'c' })).not.toThrow();
});

test('a vote does not wait, unless the command says so', () => {
  const cell = new LoggedState();
  cell.run(prepare('t', { commands: [put('a', '1')] }));
  expect(voteOf(cell.run(prepare('u', { commands: [put('a', '2')] })))).toBe('busy');
  expect(tryOut(cell, prepare('v', { commands: [put('a', '2')], waits: true }))).toBe('locked');
  cell.run(settle('t', 0));
  expect(voteOf(cell.run(prepare('v', { commands: [put('a', '2')], waits: true })))).toBe('yes');
});

test('a failed check is a no vote, and locks nothing', () => {
  const cell = new LoggedState();
  cell.run(put('a', '1'));
  expect(voteOf(cell.run(prepare('t', { checks: [{ key: 'a', version: 7 }], commands: [put('a', '2')] })))).toBe('no');
  expect(tryOut(cell, put('a', '2'))).toBe('ok');
});

test('the first vote counts: a query before it cancels the transaction, and a query after it returns the vote', () => {
  const cell = new LoggedState();
  expect(voteOf(cell.run(inquire('t')))).toBe('barred');
  expect(voteOf(cell.run(prepare('t', { commands: [put('a', '1')] })))).toBe('barred');
  expect(tryOut(cell, put('a', '2'))).toBe('ok');
  const vote = cell.run(prepare('u', { commands: [put('a', '3')] }));
  expect(cell.run(inquire('u'))).toMatchObject({ vote: 'yes', version: versionOf(vote) });
  cell.run(settle('u', versionOf(vote) + 1));
  expect(cell.run(inquire('u'))).toMatchObject({ vote: 'committed', version: versionOf(vote) + 1 });
});

test('the first outcome counts, and later ones are ignored', () => {
  const cell = new LoggedState();
  const version = versionOf(cell.run(prepare('t', { commands: [put('a', '1')] })));
  cell.run(settle('t', version));
  cell.run(settle('t', 0));
  cell.run(settle('t', version + 1));
  expect(cell.read({ kind: 'get', key: 'a' })).toMatchObject({ version });
  expect(voteOf(cell.run(inquire('t')))).toBe('committed');
});

test('a finished transaction is forgotten at once if its client knows the outcome, otherwise when it can no longer be queried', () => {
  const cell = new LoggedState();
  for (const id of ['t', 'u']) cell.run(settle(id, versionOf(cell.run(prepare(id, { commands: [put(id, '1')] })))));
  for (const id of ['t', 'u']) cell.run({ kind: 'forget', within: whole, over: [{ id, isAcknowledged: id === 't' }] });
  expect(voteOf(cell.run(inquire('u')))).toBe('committed');
  cell.timeMs += transactionKeepMs + 1;
  expect(voteOf(cell.run(inquire('t')))).toBe('closed');
  cell.run({ kind: 'forget', within: whole, over: [{ id: 'u', isAcknowledged: false }] });
  expect(voteOf(cell.run(inquire('u')))).toBe('closed');
});

test('an old transaction is not voted for, so its cancellation record can be dropped', () => {
  const cell = new LoggedState();
  cell.run(inquire('t'));
  cell.timeMs += transactionKeepMs + 1;
  expect(voteOf(cell.run(inquire('t')))).toBe('closed');
  expect(voteOf(cell.run(prepare('t', { commands: [put('a', '1')] })))).toBe('closed');
});

test('a value that is too large to be returned is not overwritten either', () => {
  const cell = new LoggedState();
  const value = new Uint8Array(valueBytesMax);
  const get = (key: Key): SimpleCommand => ({ ...put(key, 'new'), returnPrevious: true }) as SimpleCommand;
  for (const key of ['a', 'b']) cell.run({ ...put(key, ''), value } as SimpleCommand);
  const vote = cell.run(prepare('t', { commands: [get('a'), get('b')] }));
  expect(vote).toMatchObject({ answers: [{ kind: 'value' }, { kind: 'error', problem: 'tooLarge' }] });
  cell.run(settle('t', versionOf(vote)));
  expect(textOf(cell, 'a')).toBe('new');
  expect(cell.read({ kind: 'length', key: 'b' })).toMatchObject({ value: valueBytesMax });
});

test('a vote that comes too late returns log time, and one that is slightly ahead of log time is accepted', () => {
  const cell = new LoggedState();
  cell.timeMs += transactionKeepMs + 1;
  const late = cell.run(prepare('t', { commands: [put('a', '1')] }));
  expect(timeOfVersion(versionOf(late))).toBe(cell.timeMs);
  cell.timeMs = startMs + transactionKeepMs + 2;
  const name = { ...nameOf('u'), beganMs: cell.timeMs + 3_600_000 };
  expect(voteOf(cell.run(prepare('u', { name, commands: [put('a', '1')] })))).toBe('yes');
});

test('a key that expires is locked exclusively for its reader: its expiry is not visible before the transaction is decided', () => {
  const cell = new LoggedState();
  cell.run(put('a', '1', 20));
  cell.run(prepare('t', { commands: [{ kind: 'get', key: 'a' }, put('b', '1')] }));
  cell.timeMs += 30;
  cell.apply([]);
  expect(() => cell.read({ kind: 'get', key: 'a' })).toThrow('locked');
  cell.run(settle('t', cell.state.version));
  expect([textOf(cell, 'a'), textOf(cell, 'b')]).toEqual(['missing', '1']);
});

test('a transaction that is not finished becomes overdue', () => {
  const cell = new LoggedState();
  cell.run(prepare('t', { commands: [put('a', '1')] }));
  expect(cell.state.overdue(startMs + overdueMs)).toEqual([]);
  expect(cell.state.overdue(startMs + overdueMs + 1)).toEqual([nameOf('t')]);
});

test('if many transactions are overdue, all of them are reported in turn', () => {
  const cell = new LoggedState();
  const ids = Array.from({ length: 2 * overdueMax + 10 }, (_, i) => `t${i}`);
  for (const id of ids) cell.run(prepare(id, { commands: [put(id, '1')] }));
  const named = new Set<string>();
  for (let round = 0; round < 3; round++) for (const { id } of cell.state.overdue(startMs + 60_000)) named.add(id);
  expect(named).toEqual(new Set(ids));
});

test('a value that replaces a set leaves none of its members, with or without a checkpoint in between', () => {
  const add = (name: Key): Command => {
    const elements = [{ name, value: bytesOfText('') }];
    return { kind: 'collectionEdit', key: 'a', of: 'set', does: { kind: 'add', elements, whenAbsent: false } };
  };
  for (const isSaved of [false, true]) {
    const cell = new LoggedState();
    cell.run(add('old'));
    const version = versionOf(cell.run(prepare('t', { commands: [put('a', '1'), put('a', '2')] })));
    if (isSaved) cell.checkpoint();
    cell.run(settle('t', version));
    expect(textOf(cell, 'a')).toBe('2');
    cell.run({ kind: 'delete', keys: ['a'] });
    cell.run(add('new'));
    expect(cell.read({ kind: 'collectionRead', key: 'a', of: 'set', at: { kind: 'size' } })).toMatchObject({
      value: 1,
    });
    const all = { kind: 'collectionRead', key: 'a', of: 'set', at: { kind: 'elements' } } as const;
    expect(cell.read(all)).toMatchObject({ elements: [{ name: 'new' }] });
  }
});

test('a transaction that is finished before a checkpoint has no row in it, and a row of the last one is deleted', () => {
  const cell = new LoggedState();
  const rowsOf = (id: string): unknown[] => {
    const { rows } = cell.state.freeze();
    cell.state.committed();
    return rows.filter(({ key }) => key.endsWith(id)).map(({ value }) => value !== undefined);
  };
  const run = (id: string): void => {
    cell.run(settle(id, versionOf(cell.run(prepare(id, { commands: [put('a', '1')] })))));
  };
  const forget = (id: string): void => {
    cell.run({ kind: 'forget', within: whole, over: [{ id, isAcknowledged: true }] });
  };
  run('first');
  forget('first');
  expect(rowsOf('first')).toEqual([]);
  run('second');
  expect(rowsOf('second')).toEqual([true]);
  expect(rowsOf('second')).toEqual([]);
  forget('second');
  expect(rowsOf('second')).toEqual([false]);
});

test('a checkpoint contains votes, locks and write intents', () => {
  const cell = new LoggedState();
  const version = versionOf(cell.run(prepare('t', { commands: [put('a', '1'), { kind: 'get', key: 'b' }] })));
  cell.run(inquire('u'));
  cell.checkpoint();
  cell.state.load(whole);
  expect(voteOf(cell.run(prepare('u')))).toBe('barred');
  expect([tryOut(cell, put('a', '2')), tryOut(cell, put('b', '2'))]).toEqual(['locked', 'locked']);
  cell.run(settle('t', version));
  cell.checkpoint();
  cell.state.load(whole);
  expect([textOf(cell, 'a'), voteOf(cell.run(inquire('t')))]).toEqual(['1', 'committed']);
  expect(tryOut(cell, put('b', '2'))).toBe('ok');
});

test.each([true, false])(
  'a split gives votes, locks and write intents to the part that holds the keys (saved: %s)',
  (isSaved) => {
    const lower = new LoggedState();
    const range = {
      kind: 'range',
      from: 'k',
      to: 'n',
      rowsMax: 9,
      bytesMax: 99,
      isDown: false,
      withValues: true,
    } as const;
    const vote = lower.run(
      prepare('t', { commands: [put('a', '1'), put('z', '1'), { kind: 'get', key: 'y' }, range] }),
    );
    lower.run(inquire('u'));
    lower.run(prepare('v', { name: nameOf('v', [{ from: 'x', to: 'xx' }]), commands: [] }));
    if (isSaved) lower.checkpoint();
    lower.split('upper', 'm');
    lower.storage.settle();
    const upper = new LoggedState(lower.storage, {
      cell: 'upper',
      range: { from: 'm', to: undefined },
      index: lower.index,
    });
    for (const cell of [lower, upper]) {
      const { from, to } = cell === lower ? { from: '', to: 'm' } : { from: 'm', to: undefined };
      const [own, read] = cell === lower ? ['a', 'l'] : ['z', 'y'];
      expect(() => textOf(cell, own!)).toThrow('locked');
      expect(tryOut(cell, put(read!, '2'))).toBe('locked');
      expect(cell.run({ kind: 'inquire', name: nameOf('u'), pieces: [{ from, to }] })).toMatchObject({
        vote: 'barred',
      });
      cell.run({ kind: 'settle', within: { from, to }, outcomes: [{ id: 't', version: versionOf(vote) }] });
      expect(textOf(cell, own!)).toBe('1');
      expect(tryOut(cell, put(read!, '2'))).toBe('ok');
    }
    expect(tryOut(upper, put('mm', '2'))).toBe('ok');
    expect(upper.state.overdue(startMs + overdueMs + 1).map(({ id }) => id)).toEqual(['v']);
    expect(lower.state.overdue(startMs + overdueMs + 1)).toEqual([]);
  },
);

test('there is no vote on a part that the cell does not hold completely, or that is not all that it holds', () => {
  const cell = new LoggedState();
  cell.split('upper', 'm');
  const name = nameOf('t', [
    { from: 'a', to: keyAfter('a') },
    { from: 'k', to: keyAfter('z') },
  ]);
  const moved = { kind: 'error', problem: 'moved' };
  const parts = [name.participants, name.participants.slice(0, 1), [{ from: 'a', to: keyAfter('a') }]];
  for (const pieces of parts) {
    expect(cell.run({ ...(prepare('t', { name }) as Command & { kind: 'prepare' }), pieces })).toMatchObject(moved);
  }
  const pieces = [
    { from: 'a', to: keyAfter('a') },
    { from: 'k', to: 'm' },
  ];
  expect(voteOf(cell.run({ ...(prepare('t', { name }) as Command & { kind: 'prepare' }), pieces }))).toBe('yes');
  const late = {
    kind: 'settle',
    within: { from: 'a', to: keyAfter('z') },
    outcomes: [{ id: 't', version: 0 }],
  } as const;
  expect(cell.run(late)).toMatchObject(moved);
});

test('the outcome of an operation with a yes vote is known only to the participants', () => {
  const cell = new LoggedState();
  const sequence = cell.sequence;
  cell.run(prepare('t', { commands: [put('a', '1')] }));
  cell.run(prepare('u', { commands: [put('a', '1')] }));
  const resolve = (at: number): Command => ({ kind: 'resolve', session: 'a-session', sequence: at });
  expect(cell.run(resolve(sequence))).toMatchObject({
    state: 'executed',
    answer: { kind: 'voted', name: nameOf('t') },
  });
  expect(cell.run(resolve(sequence + 1))).toMatchObject({ state: 'never' });
});

test('a key that has expired but is not removed yet is not locked by reading it or its range', () => {
  const cell = new LoggedState();
  const keys = Array.from({ length: 3 * purgedPerBatchMin }, (_, i) => `k${String(i).padStart(4, '0')}`);
  for (const key of keys) cell.run(put(key, 'soon gone', 10));
  cell.timeMs += 20;
  const range = { kind: 'range', ...whole, rowsMax: 9, bytesMax: 9, isDown: false, withValues: false } as const;
  expect(voteOf(cell.run(prepare('t', { commands: [range] })))).toBe('yes');
  expect(voteOf(cell.run(prepare('u', { commands: [{ kind: 'get', key: keys.at(-1)! }] })))).toBe('yes');
});

test('transactions that are committed as one and write the same key have one version and one change each', () => {
  const cell = new LoggedState();
  const increment: SimpleCommand = { kind: 'increment', key: 'a', by: 1n };
  const command = prepare('t', { commands: [increment, put('b', '1'), increment, increment], steps: [2, 1, 1] });
  expect(cell.apply([{ sequence: cell.sequence++, command }])).toMatchObject([{ answer: { kind: 'error' } }]);
  cell.state.raise({ epoch: 1, index: ++cell.index }, 1);

  const vote = cell.run(command);
  expect(vote).toMatchObject({ vote: 'yes', answers: [{ value: 1 }, { kind: 'ok' }, { value: 2 }, { value: 3 }] });
  const limits = { rowsMax: 100, bytesMax: 1e6, waits: false, locks: false };
  // The write intents survive a restart unchanged.
  cell.checkpoint();
  cell.state.load(cell.range);
  const since = cell.state.history.end;
  const { version } = vote as Answer & { kind: 'voted' };
  cell.run(settle('t', version + 10));
  const told = cell.read({ kind: 'changes', from: '', to: undefined, since, ...limits }) as Answer & {
    kind: 'changes';
  };
  expect(told.changes.map(({ key, version: at }) => [key, at - version - 10])).toEqual([
    ['a', 0],
    ['b', 0],
    ['a', 1],
    ['a', 2],
  ]);
  expect(textOf(cell, 'a')).toBe('3');
  expect(cell.state.version).toBeGreaterThanOrEqual(version + 12);
});
