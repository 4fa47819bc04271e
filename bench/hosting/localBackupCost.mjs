import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { DataSystem, databaseApp, query } from './data/dataSystem.mjs';
import { goal } from './deployedApps.mjs';

const roundCount = 4;
const roundSeconds = 8;
const pgbench = (...words) => promisify(execFile)('pgbench', words);

async function prepare(apps, app) {
  const { primary } = await apps.untilWhole(app);
  const url = await apps.urlAt(apps.peer(primary), app);

  await pgbench('-i', '-q', '-s', '8', url);
  await query(url, 'create table notes (note text); alter table notes alter note set storage plain');
  return url;
}

/** The databases take turns, and each begins every other round. */
async function ratesOf(urls, words) {
  const rates = urls.map(() => 0);

  for (let round = 0; round < roundCount; round++)
    for (const i of round % 2 === 0 ? [0, 1] : [1, 0]) {
      const { stdout } = await pgbench(...words, '-n', '-c', '8', '-T', String(roundSeconds), urls[i]);
      rates[i] += Number(/tps = ([\d.]+)/.exec(stdout)[1]) / roundCount;
    }

  return [...rates, rates[0] / rates[1]];
}

export const experiment = {
  title: 'The cost of local backups',
  run: () =>
    DataSystem.with(databaseApp, async (apps) => {
      await apps.selfman(['deploy', join(apps.folder, 'shop'), '--name', 'preview', '--expires', '1h']);
      const urls = [await prepare(apps, 'shop'), await prepare(apps, 'preview')];

      const script = join(apps.folder, 'insert.sql');
      writeFileSync(script, "insert into notes values (repeat('x', 4000))");
      const rows = [
        ['TPC-B', ...(await ratesOf(urls, []))],
        ['inserts of 4 KB', ...(await ratesOf(urls, ['-f', script]))],
      ];

      return {
        method: `\`pgbench -c 8\`, ${roundCount} rounds of ${roundSeconds} s in turn. The database without local backups is that of a preview. Both have three copies.`,
        columns: ['load', 'with: transactions/s', 'without', 'ratio'],
        rows,
        goals: rows.map(([load, , , ratio]) => goal(`the ratio for ${load}`, ratio, '≥ 0.9', ratio >= 0.9)),
      };
    }),
};
