import { expect, test } from 'vitest';
import { intersection, keyAfter, type Range } from '../../../foundation/base/index.ts';
import { type Command, movedAnswer } from '../../command/index.ts';
import type { Reply } from '../storePort.ts';
import type { TransactionsHost } from './fanOut.ts';
import { OutcomeBatcher } from './outcomeBatcher.ts';

type Settle = Command & { readonly kind: 'settle' };
type SentCall = readonly [command: Settle, then: (reply: Reply) => void];

/** Cells that begin at these keys, with the commands that they got and the results. */
function batcherRig(...borders: string[]) {
  const sent: SentCall[] = [];
  const heard: string[] = [];
  const later: (() => void)[] = [];
  const cells = (): Range[] => borders.map((from, i) => ({ from, to: borders[i + 1] }));
  const host: TransactionsHost = {
    address: 'here',
    nowMs: 0,
    level: 0,
    logMs: 0,
    hear: () => undefined,
    fraction: () => 0,
    newId: () => '',
    after: (_, run) => void later.push(run),
    atTurnEnd: (run) => void later.push(run),
    spans: (range) => cells().flatMap((cell) => intersection(cell, range) ?? []),
    cellOf: (range) => {
      const held = cells().filter((cell) => intersection(cell, range) !== undefined);
      return held.length === 1 ? `cell ${held[0]!.from}` : '';
    },
    reach: () => undefined,
    ask: (command, _, then) => void sent.push([command as Settle, then]),
  };
  const outcomeBatcher = new OutcomeBatcher<{ id: string; pieces: readonly Range[] }>(host, {
    waitMs: 1,
    busyWaitMs: 20,
    make: (items, within) => ({ kind: 'settle', within, outcomes: items.map(({ id }) => ({ id, version: 1 })) }),
    done: ({ id }, isHeard) => void heard.push(`${id} ${isHeard}`),
  });
  const add = (id: string, ...keys: string[]): void =>
    outcomeBatcher.add({ id, pieces: keys.map((from) => ({ from, to: keyAfter(from) })) });
  const flush = (): void => later.splice(0).forEach((run) => void run());
  return { add, flush, sent, heard, borders };
}

const ok: Reply = { kind: 'done', tag: 0, answer: { kind: 'ok', version: 0 } };
const moved: Reply = { kind: 'done', tag: 0, answer: movedAnswer };
const ids = ([{ outcomes }]: SentCall): string => outcomes.map(({ id }) => id).join(' ');

test('outcomes for one cell are sent in one command', () => {
  const { add, flush, sent, heard } = batcherRig('', 'm');
  add('s', 'a', 'z');
  add('t', 'b', 'y');
  add('u', 'c');
  flush();
  expect(sent.map(ids)).toEqual(['s t u', 's t']);
  expect(sent[0]![0].within).toEqual({ from: 'a', to: keyAfter('c') });
  sent[0]![1](ok);
  expect(heard).toEqual(['u true']);
  sent[1]![1](ok);
  expect(heard).toEqual(['u true', 's true', 't true']);
});

test('outcomes that are added while cells are busy are sent when those have answered', () => {
  const { add, flush, sent, heard } = batcherRig('');
  add('s', 'a');
  flush();
  add('t', 'b');
  add('u', 'c');
  expect(sent.map(ids)).toEqual(['s']);
  sent[0]![1](ok);
  flush();
  expect(sent.map(ids)).toEqual(['s', 't u']);
  sent[1]![1](ok);
  expect(heard).toEqual(['s true', 't true', 'u true']);
});

test('outcomes that are added while cells are busy do not wait forever', () => {
  const { add, flush, sent } = batcherRig('');
  add('s', 'a');
  flush();
  add('t', 'b');
  flush();
  expect(sent.map(ids)).toEqual(['s', 't']);
});

test('if a cell is unreachable, all its outcomes are reported as undelivered', () => {
  const { add, flush, sent, heard } = batcherRig('', 'm');
  add('s', 'a', 'z');
  add('t', 'b');
  flush();
  sent[0]![1](ok);
  sent[1]![1]({ kind: 'refused', tag: 0, reason: 'nobody leads' });
  expect(heard).toEqual(['t true', 's false']);
});

test('if the cell was split meanwhile, each outcome is sent separately to the cells that hold its pieces', () => {
  const { add, flush, sent, heard, borders } = batcherRig('');
  add('s', 'a', 'z');
  add('t', 'b');
  flush();
  const [whole] = sent.splice(0);
  borders.push('m');
  whole![1](moved);
  expect(sent.map(ids)).toEqual(['s', 's', 't']);
  for (const [, then] of sent) then(ok);
  expect(heard).toEqual(['s true', 't true']);
});
