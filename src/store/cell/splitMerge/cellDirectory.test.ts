import { expect, test } from 'vitest';
import { Random } from '../../../foundation/base/index.ts';
import { Routes } from '../../router/index.ts';
import { CellDirectory, supersedes } from './cellDirectory.ts';

const nobody = { members: [], degrees: [], learners: [], leader: '', leaderAddress: '', isFull: false };

function hint(cell: string, epoch: number, from: string, to: string | undefined) {
  return { ...nobody, cell, epoch, from, to };
}

test('a cell is superseded only by one that holds its first key in a later epoch', () => {
  const gone = hint('upper', 3, 'm', undefined);
  expect(supersedes(hint('1', 5, '', undefined), gone)).toBe(true);
  expect(supersedes(hint('1', 3, '', undefined), gone)).toBe(false);
  expect(supersedes(hint('1', 5, '', 'm'), gone)).toBe(false);
  expect(supersedes(hint('upper', 5, 'm', undefined), gone)).toBe(false);
});

test('late hints of a cell that was absorbed are ignored', () => {
  const cellDirectory = new CellDirectory();
  cellDirectory.learn(hint('1', 2, '', 'm'), 1);
  cellDirectory.learn(hint('upper', 3, 'm', undefined), 1);
  expect(cellDirectory.cellBelow('m')?.cell).toBe('1');
  expect(cellDirectory.learn(hint('1', 5, '', undefined), 2)).toEqual(['upper']);
  expect(cellDirectory.get('upper')).toBeUndefined();
  expect(cellDirectory.learn(hint('upper', 4, 'm', undefined), 2)).toEqual(['upper']);
  expect(cellDirectory.get('upper')).toBeUndefined();
});

test('the search finds the same superseded cells as a comparison with all, in any order of hints', () => {
  const random = new Random(1);
  for (let round = 0; round < 100; round++) {
    const directory = new CellDirectory();
    for (let version = 1; version < 30; version++) {
      const first = random.below(8);
      const to = random.chance(0.1) ? undefined : String(random.between(first + 1, 9));
      const next = hint(`${first}${random.below(2)}`, random.below(10), String(first), to);
      const { hints } = directory;
      const isLate = hints.some((other) => supersedes(other, next));
      const gone = isLate ? [next] : hints.filter((other) => supersedes(next, other));
      expect([...directory.learn(next, version)].sort()).toEqual(gone.map(({ cell }) => cell).sort());
    }
  }
});

test('keys and operations of an absorbed cell are routed to the cell that absorbed it', () => {
  const routes = new Routes();
  const steps = [hint('1', 2, '', 'm'), hint('upper', 3, 'm', 't'), hint('last', 3, 't', undefined)];
  for (const one of steps) routes.add(one, 1, `session of ${one.cell}`);
  const learn = (one: (typeof steps)[number], version: number) => {
    routes.get(one.cell)!.learn(one, version);
    return routes.retire(one, version);
  };
  expect(learn(hint('upper', 6, 'm', undefined), 2)).toHaveLength(1);
  expect(learn(hint('1', 8, '', undefined), 2)).toHaveLength(1);
  expect(routes.locate({ from: 'x', to: 'y' })).toBe(routes.get('1'));
  expect(routes.absorberOf('last')).toBe(routes.get('1'));
  expect(routes.absorberOf('nobody')).toBeUndefined();
  routes.add(steps[2]!, 1, 'again');
  expect(routes.get('last')).toBeUndefined();
});
