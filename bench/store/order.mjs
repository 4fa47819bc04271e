import { cellNames, cells, noteOf } from './lab.mjs';
import { keyOf } from './works.mjs';

const borders = [keyOf(3_333), keyOf(6_667)];
const works = [{ work: 'put' }, { work: 'get' }, { work: 'mix', options: { reads: 0.5, updates: 0.5 } }];
const shapes = [
  { lines: 1, callers: 300 },
  { lines: 48, callers: 48 * 16 },
];
const jobs = works.flatMap((work) =>
  shapes.map((shape) => ({
    ...work,
    ...shape,
    borders,
    title: `${work.work}, three cells, connections: ${shape.lines}`,
  })),
);

async function run(lab) {
  const rows = [];
  for (const job of jobs) {
    const [all, key] = await lab.inTurns(['selfman', job], ['selfman', { ...job, setup: 'SELFMAN ORDER KEY' }]);
    rows.push([job.title, job.callers, ...cells(all), ...cells(key), key.ratio.toFixed(2), noteOf(all, key)]);
  }

  const columns = ['work', 'in flight', ...cellNames('ORDER ALL'), ...cellNames('ORDER KEY'), 'ratio', 'generator'];
  const method =
    'The keys lie in three cells. All connections use the same keys, and the mix chooses them by a Zipf law.';
  return { method, columns, rows, goals: [] };
}

export const measurement = { title: 'The price of order in pipelines over three cells', leavesMuch: 1, jobs, run };
