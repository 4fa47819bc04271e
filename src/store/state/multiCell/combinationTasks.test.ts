import { expect, test } from 'vitest';
import { namesFrom, sadd, zadd } from '../../../../test/fixtures/store/collectionCommands.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import type { Answer, Command } from '../../command/index.ts';
import type { MultiCellCommand } from './multiCellCommand.ts';
import { planMultiCell } from './multiCellPlan.ts';

const scored = { kind: 'combineScores', weights: [2, 3], aggregate: 'sum' } as const;
const intersection: Command = { kind: 'combine', keys: ['set', 'small'], how: 'intersection' };

function filledCell(): LoggedState {
  const cell = new LoggedState().raise(levelFor.largeCollections);
  const names = namesFrom(0, 100);
  for (const command of [sadd('set', names), zadd('sorted', names), sadd('small', ['n7', 'n9', 'other'])])
    cell.run(command);
  return cell;
}

/** Executes each transaction of the plan in the one cell. */
function runPlan(cell: LoggedState, command: Command, beforeStep: (step: MultiCellCommand) => void): Answer {
  let next: Answer | MultiCellCommand = planMultiCell(command, levelFor.largeCollections, () => false)!;
  while ('work' in next) {
    beforeStep(next);
    const executed = cell.run({ kind: 'transaction', ...next.work });
    if (executed.kind !== 'executed') throw new Error(executed.kind);
    next = next.answer(executed.answers, executed.version);
  }
  return next;
}

test.each<Command>([
  intersection,
  { kind: 'combine', keys: ['small', 'set'], how: 'difference' },
  { ...scored, keys: ['sorted', 'small'], how: 'intersection' },
  { ...scored, keys: ['small', 'sorted'], how: 'difference' },
])('the $how of $keys does not fetch the large collection', (command) => {
  const cell = filledCell();
  const answer = runPlan(cell, command, ({ work }) => expect(work.commands).not.toContain(command));
  expect(answer).toEqual(cell.run(command));
});

test('a member that is added between the reads is in the result', () => {
  const cell = filledCell();
  let added = 20;
  const answer = runPlan(cell, intersection, () => cell.run(sadd('small', [`n${added++}`])));
  expect(answer).toEqual(cell.run(intersection));
});
