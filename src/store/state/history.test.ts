import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { LoggedState } from '../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, fullRange, type Range, textOfBytes } from '../../foundation/base/index.ts';
import type { Answer, Command, SimpleCommand } from '../command/index.ts';
import { ChangeFeed, type ChangesAnswer, rangeBehind } from '../router/index.ts';
import { History } from './history.ts';
import { makeItem, noExpiry } from './item.ts';
import { historyBytesMax, historyChangesMax } from './limits.ts';

function put(key: string, value: string, afterMs?: number): SimpleCommand {
  const expiry = afterMs === undefined ? ({ kind: 'never' } as const) : ({ kind: 'after', afterMs } as const);
  return { kind: 'put', key, value: bytesOfText(value), when: { kind: 'always' }, expiry, returnPrevious: false };
}

function ask(cell: LoggedState, range: Range, since: ChangesAnswer['next'] | undefined, rowsMax = 100): ChangesAnswer {
  const query: Command = { kind: 'changes', ...range, since, rowsMax, bytesMax: 1e6, waits: false, locks: false };
  const answer = cell.read(query) as Answer;
  if (answer.kind !== 'changes') throw new Error(JSON.stringify(answer));
  return answer;
}

/** The reported changes, as short texts. */
function texts({ changes, missed }: Pick<ChangesAnswer, 'changes' | 'missed'>): string[] {
  const told = changes.map(({ kind, key, value }) => `${kind} ${key}${value ? ` ${textOfBytes(value)}` : ''}`);
  return missed ? ['missed', ...told] : told;
}

test('a reader gets each change after its position once, a few at a time', () => {
  const cell = new LoggedState();
  cell.run(put('a', 'before'));
  const begun = ask(cell, fullRange, undefined);
  expect(texts(begun)).toEqual([]);
  cell.run(put('a', '1'));
  cell.run({
    kind: 'putMany',
    entries: ['b', 'c', 'd'].map((key) => ({ key, value: bytesOfText('2') })),
    whenAllAbsent: false,
  });
  cell.run({ kind: 'delete', keys: ['a', 'z'] });
  const told: string[] = [];
  let since = begun.next;
  for (let i = 0; i < 4; i++) {
    const answer = ask(cell, fullRange, since, 2);
    told.push(...texts(answer));
    since = answer.next;
  }
  expect(told).toEqual(['put a 1', 'put b 2', 'put c 2', 'put d 2', 'delete a']);
  expect(texts(ask(cell, { from: 'b', to: 'd' }, begun.next))).toEqual(['put b 2', 'put c 2']);
});

test('expiries and clears are reported, and writes of a transaction when it is committed', () => {
  const cell = new LoggedState();
  const { next } = ask(cell, fullRange, undefined);
  cell.run(put('a', '1', 50));
  cell.timeMs += 100;
  cell.run({ kind: 'transaction', checks: [], ranges: [], commands: [put('b', '2'), put('b', '3')] });
  cell.run({ kind: 'clear' });
  expect(texts(ask(cell, fullRange, next))).toEqual(['put a 1', 'put b 2', 'put b 3', 'expire a', 'clear ']);
});

test('a restarted replica knows the changes that it replays, and reports that earlier ones may be missing', () => {
  const cell = new LoggedState();
  cell.run(put('a', '1'));
  const { next } = ask(cell, fullRange, undefined);
  cell.run(put('a', '2'));
  cell.checkpoint();
  cell.run(put('a', '3'));
  const again = new LoggedState(cell.storage, { index: cell.index - 1 });
  expect(texts(ask(again, fullRange, next))).toEqual(['missed']);
  again.sequence = cell.sequence;
  const { next: now } = ask(again, fullRange, undefined);
  again.run(put('a', '4'));
  expect(texts(ask(again, fullRange, now))).toEqual(['put a 4']);
});

test('changes above the limit are dropped, and a reader that needs them is told', () => {
  const history = new History();
  for (let index = 1; index <= historyChangesMax + 10; index++) {
    history.begin(index);
    history.add('delete', `k${index % 7}`, index, undefined);
  }
  const read = (index: number) =>
    history.read({ ...fullRange, since: { index, offset: 0 }, rowsMax: 1e6, bytesMax: 1e9, locks: false });
  expect(read(10)).toMatchObject({ missed: true, changes: [] });
  expect(read(11)).toMatchObject({ missed: false });
  expect(read(11).changes).toHaveLength(historyChangesMax);
});

test('dropped changes use no memory, however large the values were', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const history = new History();
  const bytesAt = (): number => {
    collect();
    return process.memoryUsage().arrayBuffers;
  };
  const before = bytesAt();
  for (let index = 1; index <= 200; index++) {
    history.begin(index);
    history.add('put', 'a', index, makeItem(new Uint8Array(1024 * 1024), index, noExpiry));
  }
  // Buffers are freed in another thread, a moment later.
  await expect.poll(() => bytesAt() - before).toBeLessThan(3 * historyBytesMax);
  expect(history.end.index).toBe(201);
});

test('with many cells each keeps less history, but everything for readers that are only slightly behind', () => {
  const history = new History();
  const change = (from: number, to: number) => {
    for (let index = from; index <= to; index++) {
      history.begin(index);
      history.add('delete', 'a', index, undefined);
    }
  };
  const isMissed = (index: number) =>
    history.read({ ...fullRange, since: { index, offset: 0 }, rowsMax: 1e6, bytesMax: 1e9, locks: false }).missed;
  change(1, 100);
  history.trim(1_000);
  change(101, 200);
  expect(isMissed(1)).toBe(false);
  history.trim(1_000);
  expect([100, 101].map(isMissed)).toEqual([true, false]);
  history.trim(1_000);
  expect([101, 195].map(isMissed)).toEqual([true, false]);
});

test('a change feed continues from its token, also in both parts of a cell that was split meanwhile', () => {
  const cell = new LoggedState();
  const { from, to, next } = ask(cell, fullRange, undefined);
  const changeFeed = new ChangeFeed([{ from, to, since: next }]);
  for (const key of ['a', 'n', 'b']) cell.run(put(key, '1'));
  const [whole] = changeFeed.pieces;
  const taken = changeFeed.advance(whole!, ask(cell, whole!, whole!.since));
  expect(taken.next().value).toMatchObject({ change: { key: 'a' } });
  const resumed = ChangeFeed.resume(changeFeed.token)!;
  const past = cell.split('upper', 'm');
  cell.run(put('c', '2'));
  const [rest] = resumed.pieces;
  const told = [...resumed.advance(rest!, ask(cell, rest!, rest!.since))].map(({ change }) => change?.key);
  expect(told).toEqual(['b', 'c']);
  const upper = [...resumed.pieces].find((piece) => piece.from === 'm')!;
  expect(past.read({ ...upper, rowsMax: 10, bytesMax: 1e6, locks: false }).changes.map(({ key }) => key)).toEqual([
    'n',
  ]);
  expect(rangeBehind(fullRange, 'm')).toEqual({ from: 'm', to: undefined });
  expect(ChangeFeed.resume(bytesOfText('nonsense'))).toBeUndefined();
});

test('a reader with a future position comes from another log and is told to read everything again', () => {
  const cell = new LoggedState();
  cell.run(put('a', '1'));
  const place = { index: 1_000, offset: 0 };
  const waiting = {
    kind: 'changes',
    ...fullRange,
    since: place,
    rowsMax: 1,
    bytesMax: 1,
    waits: true,
    locks: false,
  } as const;
  expect(cell.read(waiting)).toMatchObject({ missed: true });
  const told = ask(cell, fullRange, place);
  expect(texts(told)).toEqual(['missed']);
  cell.run(put('a', '2'));
  expect(texts(ask(cell, fullRange, told.next))).toEqual(['put a 2']);
});
