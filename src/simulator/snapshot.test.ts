import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { textOfBytes } from '../foundation/base/index.ts';
import type { Answer, Command, SimpleCommand } from '../store/command/index.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

const accounts = ['a', 'f', 'k', 'p', 'u', 'z'];
const balance = 100;
const timeoutMs = 10_000;
const snapshotsMost = 6;

/** The command that `store.snapshot` sends. */
const limits = { rowsMax: 10_000, bytesMax: 1e6, isDown: false, withValues: true } as const;
const everything: SimpleCommand = { kind: 'range', from: '', to: undefined, ...limits };

function multi(...commands: SimpleCommand[]): Command {
  return { kind: 'transaction', checks: [], ranges: [], commands };
}

/** Moves money between two accounts, again and again. */
function move(subject: SimulatedSystem, isOver: () => boolean): void {
  if (isOver()) return;
  const [from, to] = subject.universe.random.shuffle(accounts);
  const command = multi({ kind: 'increment', key: from!, by: -1 }, { kind: 'increment', key: to!, by: 1 });
  const again = (): void => subject.after(10, () => move(subject, isOver));
  if (subject.ask(command, timeoutMs, again) === undefined) again();
}

function sumIn(answer: Answer | undefined): number | undefined {
  const rows = answer?.kind === 'executed' ? answer.answers[0] : undefined;
  if (rows?.kind !== 'rows' || rows.rows.length !== accounts.length) return undefined;
  return rows.rows.reduce((sum, { value }) => sum + Number(textOfBytes(value)), 0);
}

test.each([1, 2])('a snapshot over three cells has all the money while it moves between them (seed %s)', (seed) => {
  const subject = servingSystem(seed);
  for (const at of ['h', 'r']) ask(subject, { kind: 'border', at });
  for (const key of accounts) ask(subject, put(key, String(balance)));
  let snapshots = 0;
  const isOver = (): boolean => snapshots >= snapshotsMost;
  for (let i = 0; i < 4; i++) move(subject, isOver);
  for (; snapshots < snapshotsMost; snapshots++) {
    const answer = answerOf(ask(subject, multi(everything))) as Answer;
    expect(sumIn(answer)).toBe(accounts.length * balance);
  }
  subject.universe.runFor(timeoutMs);
  expect(subject.cells).toBe(3);
  expect(problems(subject)).toEqual([]);
});
