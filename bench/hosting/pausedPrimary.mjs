import { connect, DataSystem, databaseApp, query, rounds, sumOf, Writers } from './data/dataSystem.mjs';
import { goal, pause } from './deployedApps.mjs';

const rows = 50_000;

/** Pauses the machine of the primary until another peer leads, and for at least `pauseMs`. */
export async function pausePrimary(apps, pauseMs) {
  const old = apps.peer((await apps.untilWhole()).primary);
  const url = await apps.urlAt(apps.running.find((peer) => peer !== old));
  await query(url, 'drop table if exists late; create table late (id int)');
  const oldUrl = await apps.urlAt(old);
  const [writers, oldWriters, late] = [await Writers.start(url), await Writers.start(oldUrl), await connect(oldUrl)];
  apps.pause(old, true);
  const paused = pause(pauseMs);
  const inserted = late.query(`insert into late select generate_series(1, ${rows})`).then(Boolean, () => false);
  await apps.system.until(
    'another primary',
    async () => ((await apps.data())?.primary ?? old.name) !== old.name,
    60_000,
  );
  await Promise.all([writers.untilCommits(), paused]);
  apps.resume(old);
  const acknowledged = Number(await inserted);
  await Promise.all([late.end(), oldWriters.untilCommits()]);
  const both = [await writers.end(url), await oldWriters.end(url)];
  return { acknowledged, commits: sumOf(both, 'commits'), missing: sumOf(both, 'missing') };
}

export const experiment = {
  title: 'SIGSTOP of the primary of a database',
  run: () =>
    DataSystem.with(databaseApp, async (apps) => {
      const all = await rounds(10, () => pausePrimary(apps, 20_000));
      const [acknowledged, missing] = [sumOf(all, 'acknowledged'), sumOf(all, 'missing')];
      return {
        method: `10 rounds. All processes of the peer are paused for 20 s. Meanwhile an open session sends it ${rows} rows. Four clients write at that peer, and four at another one.`,
        columns: ['inserts acknowledged by the old primary', 'other acknowledged commits', 'missing'],
        rows: [[acknowledged, sumOf(all, 'commits'), missing]],
        goals: [
          goal('acknowledged by the old primary', acknowledged, '0', acknowledged === 0),
          goal('acknowledged commits missing', missing, '0', missing === 0),
        ],
      };
    }),
};
