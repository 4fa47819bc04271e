import { expect, test } from 'vitest';
import { linesOf } from './historyLines.ts';

test('a report that was made one step later lines up with the first one', () => {
  const histories = [
    { peer: 'a', fromMs: 0, stepMs: 10, series: { cpu: [1, 2, 3] } },
    { peer: 'b', fromMs: 10, stepMs: 10, series: { cpu: [5, 6, 7] } },
  ];
  expect(linesOf(histories, 'cpu')).toEqual([
    { name: 'a', values: [1, 2, 3] },
    { name: 'b', values: [null, 5, 6] },
  ]);
});
