import { cellNames, cells, noteOf } from './lab.mjs';

const callers = 64;
/**
 * The number of writes in flight for 64 callers of eventual writes: those that three peers may have pending, plus the
 * callers' own.
 */
const asManyCallers = 64 + 3 * 1_024;
/** Members that were only followers have not answered a read before, so their code is compiled while they do. */
const warmUpMs = 8_000;
const eventual = 'SELFMAN EVENTUAL on';
const anyAge = 'SELFMAN STALE any';
/** The throughput lost to strong consistency, in percent: J. Arad's figures for CATS (2013). */
const catsPrices = { get: 5, put: 25 };

/** Measures the cost of strong consistency and of replication in the same program. Each pair differs in one thing. */
async function run(lab) {
  const ours = await lab.store('selfman');
  const leader = [await ours.leaderAddress()];
  const put = { work: 'put', callers };
  const get = { work: 'get', callers };
  for (const job of [
    { ...put, setup: eventual },
    { ...get, setup: anyAge },
  ])
    await lab.measure(ours, { ...job, durationMs: warmUpMs });
  const pairs = [
    ['put, equal callers', 'linearizable', put, 'eventual', { ...put, setup: eventual }],
    [
      'put, equal writes in flight',
      `linearizable, ${asManyCallers} callers`,
      { ...put, callers: asManyCallers },
      `eventual, ${callers} callers`,
      { ...put, setup: eventual },
      catsPrices.put,
    ],
    ['get, equal callers', 'linearizable, any peer', get, 'of any age, any peer', { ...get, setup: anyAge }],
    [
      'get, at the leader',
      "linearizable, the leader's peer",
      { ...get, addresses: leader },
      "of any age, the leader's peer",
      { ...get, addresses: leader, setup: anyAge },
      catsPrices.get,
    ],
  ];
  for (const replicas of [3, 1]) await ours.setDegree(`price${replicas}/`, replicas);
  const ofCopies = (work, replicas) => ({ ...work, options: { prefix: `price${replicas}/` } });
  for (const work of [put, get])
    pairs.push([`${work.work}, copies`, '3 copies', ofCopies(work, 3), '1 copy', ofCopies(work, 1)]);
  const rows = [];
  const goals = [];
  for (const pair of pairs) await measurePair(lab, pair, rows, goals);
  return {
    method,
    columns: ['pair', 'way', ...cellNames('selfman'), 'price in throughput', 'in p50', 'generator'],
    rows,
    goals,
  };
}

async function measurePair(lab, [what, dearName, dear, cheapName, cheap, goal], rows, goals) {
  const [one, other] = await lab.inTurns(['selfman', dear], ['selfman', cheap]);
  const price = (1 - other.ratio) * 100;
  const slower = (one.p50Ms / other.p50Ms - 1) * 100;
  rows.push([what, dearName, ...cells(one), percent(price), percent(slower), noteOf(one)]);
  rows.push([what, cheapName, ...cells(other), '', '', noteOf(other)]);
  if (goal === undefined) return;
  goals.push({
    what: `${what}: price of linearizability in throughput`,
    figure: percent(price),
    goal: `at most ${goal}% (CATS)`,
    isMet: price <= goal,
  });
}

const percent = (value) => `${value.toFixed(1)}%`;

const method = `${callers} callers, unless stated otherwise, use one connection to each of three peers. The price is the loss of
throughput and the rise of the median latency with the stronger guarantee. A negative price is a gain.

An eventual put goes through the same log as a linearizable one, but is acknowledged earlier. With equal
callers, the price is that of waiting. With equal writes in flight, it is the work outside the log, as CATS
measures it. A get of any age does not ask the leader, which saves two message steps at other peers. At the
leader, only the check of the lease differs. Copies are compared on two cells of one cluster, with three
members and with one. CPU is that of all peers for one operation.`;

export const measurement = { title: 'The price of linearizability, and of copies', run };
