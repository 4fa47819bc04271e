import { cellNames, cells, noteOf } from './lab.mjs';

const round = (value) => Number(value.toFixed(2));
const rivalNames = { redis: 'Redis Cluster', valkey: 'one Valkey' };

const waitedPut = (inFlight) => ({ work: 'put', lines: 48, callers: 48 * inFlight });
const native = (work, pipeline) => ({ work, lines: 50, pipeline });

/** The job, the rival, the peer that our clients use (all by default), and the goal. */
const cases = [
  [waitedPut(1), 'redis'],
  [waitedPut(16), 'redis', undefined, 0.7],
  [native('get', 1), 'redis', 'at the leader', 0.8],
  [native('get', 16), 'redis', 'at the leader', 0.6],
  [native('get', 1), 'redis', 'at another peer', 0.3],
  [native('get', 16), 'redis', 'at another peer', 0.5],
  [native('put', 16), 'valkey', 'at the leader', 0.25],
  [native('get', 16), 'valkey', 'at the leader', 0.5],
];

const jobs = cases.map(([job, , place]) => {
  const inFlight = job.pipeline ?? job.callers / job.lines;
  const title = [job.work, `${job.lines} connections`, `${inFlight} in flight`, place].filter(Boolean).join(', ');
  return { ...job, place, title };
});

async function run(lab) {
  for (const name of ['selfman', 'redis', 'valkey']) await lab.measure(await lab.store(name), native('put', 16));
  const [rows, goals] = [[], []];
  for (const [i, [job, rival, , goal]] of cases.entries()) {
    const [seen, theirs] = await lab.inTurns(['selfman', jobs[i]], [rival, job]);
    const what = jobs[i].title;
    rows.push([what, ...cells(seen), rivalNames[rival], ...cells(theirs), round(theirs.ratio), noteOf(seen, theirs)]);
    if (goal === undefined) continue;
    goals.push({
      what: `${what}: of ${rivalNames[rival]}`,
      figure: round(theirs.ratio),
      goal: `at least ${goal}`,
      isMet: theirs.ratio >= goal,
    });
  }
  const columns = ['work', ...cellNames('selfman'), 'rival', ...cellNames('its'), 'ratio', 'generator'];
  const method =
    'Through the Redis protocol, with connections of their own. Redis Cluster and Valkey run with appendfsync always, Valkey without a replica. At Redis Cluster, what a connection writes in one turn is followed by ' +
    'one WAIT for a replica, which is no consensus: a master that fails may lose what it acknowledged. Its clients know which master has a key, and use its three masters. ' +
    'The load with 50 connections comes from redis-benchmark, which cannot send WAIT.';
  return { method, columns, rows, goals };
}

export const measurement = {
  title: 'Pipelines beside Redis Cluster and Valkey',
  beside: ['redis', 'valkey'],
  jobs,
  run,
};
