import { expect, test } from 'vitest';
import { changesPart, storePart } from '../../../management/backup/index.ts';
import { prune } from './pruning.ts';

const dayMs = 86_400_000;
const mondayMs = Date.parse('2027-01-04T03:00Z');

function snapshot(part, day: number, days: number) {
  const fromMs = mondayMs + day * dayMs;
  const toMs = fromMs + days * dayMs;
  const place = { series: String(fromMs), sequence: toMs, seriesSequence: fromMs, round: fromMs, runMs: day * dayMs };

  return { ...part, ...place, id: `${part.kind} ${day}`, system: 's', chain: 1, fromMs, toMs };
}

test('a weekly backup of the store stays without its changes (BACKUP-18)', async () => {
  const snapshots = [0, 1, 2, 3].flatMap((day) => [snapshot(storePart, day, 0), snapshot(changesPart, day, 0.9)]);
  const removed: string[] = [];
  const restic = { list: async () => ({ snapshots }), remove: async (ids) => removed.push(...ids) };

  await prune({
    repository: { record: { changes: { chain: 1 } }, open: () => restic, update: async () => undefined },
    order: { system: 's' },
    parts: [{ ...storePart, check: { series: String(mondayMs + 3 * dayMs) } }],
    settings: { keep: 2, everyMs: dayMs, weekly: 4 },
  });

  expect(removed).toEqual(['store 1', 'changes 0', 'changes 1']);
});
