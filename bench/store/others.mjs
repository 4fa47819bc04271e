import { cellNames, cells, noteOf } from './lab.mjs';

const cases = [
  ['put', 64],
  ['put', 256],
  ['get', 64],
  ['increment', 64],
  ['pair', 64],
];
const border = 'm';

async function run(lab) {
  const ours = await lab.store('selfman');
  const [rows, goals] = [[], []];
  for (const [work, callers] of cases) {
    const job = { work, callers };
    if (work === 'pair') await ours.split(border).then(() => lab.warmUp(ours, work));
    // A transaction waits for earlier ones on its connection, as in Redis, so callers that share a connection would
    // queue.
    const own = work === 'pair' ? { ...job, lines: callers } : job;
    const seen = await lab.inTurns(['selfman', own], ['zookeeper', job], ['galera', job]);
    const [, ...others] = seen;
    const beside = others.flatMap((one) => [...cells(one), Number(one.ratio.toFixed(2))]);
    rows.push([work, callers, ...cells(seen[0]), ...beside, noteOf(...seen)]);
    if (work !== 'pair') continue;
    const figure = Number(others[0].ratio.toFixed(2));
    goals.push({
      what: "two keys in two cells: of ZooKeeper's multi",
      figure,
      goal: 'at least 0.8',
      isMet: figure >= 0.8,
    });
  }
  // Other measurements may follow on the same peers.
  await ours.ask(`/merge?key=${border}`);
  const columnsOf = (store) => [...cellNames(store), 'ratio'];
  const columns = ['work', 'callers', ...cellNames('selfman'), ...columnsOf('zookeeper'), ...columnsOf('galera')];
  return { method, columns: [...columns, 'generator'], rows, goals };
}

const method =
  'ZooKeeper: one session a member, on which requests follow each other without waiting; a get is a sync and then a read, an increment reads and writes ' +
  'if the version is still the same, a pair is a multi of two writes. Galera (MariaDB): a connection a caller, 64 at most, as each takes one statement at a time; ' +
  'a get waits until its member has caught up (wsrep_sync_wait), an increment and a pair are one statement each. It acknowledges what its own member has synced and ' +
  'the others have received, which is less than synced at a majority. A pair of ours is in two cells, which warm up after the split, and each of its callers has a connection of its own; both others have one group. ' +
  'A ratio is ours to theirs.';

export const measurement = {
  leavesMuch: 1,
  title: 'Beside ZooKeeper and Galera',
  beside: ['zookeeper', 'galera'],
  run,
};
