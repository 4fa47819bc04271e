import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { DataSystem, databaseApp, processesOf } from './data/dataSystem.mjs';
import { goal } from './deployedApps.mjs';

const pgbench = (...words) => promisify(execFile)('pgbench', words);

/** Returns the seconds of CPU that the processes of all peers with this command line have used, in user and kernel mode. */
function cpuSecondsOf(apps, pattern) {
  const sums = [0, 0];
  for (const pid of apps.running.flatMap(processesOf)) {
    try {
      if (!pattern.test(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))) continue;
      const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
      for (const i of [0, 1]) sums[i] += (Number(fields[11 + i]) + Number(fields[13 + i])) / 100;
    } catch {
      // It has ended, and counts for its parent.
    }
  }
  return sums;
}

async function measure(apps, url) {
  const read = () => [/runner\/main\.js/, /postgres/].flatMap((pattern) => cpuSecondsOf(apps, pattern));
  await pgbench('-S', '-c', '8', '-T', '3', url);
  const before = read();
  const { stdout } = await pgbench('-S', '-c', '8', '-T', '10', url);
  const queries = Number(/actually processed: (\d+)/.exec(stdout)[1]);
  const [user, kernel, ...postgres] = read().map((seconds, i) => (1e6 * (seconds - before[i])) / queries);
  return [queries / 10, user + kernel, kernel, postgres[0] + postgres[1]];
}

export const experiment = {
  title: 'The cost of the gate to a database',
  run: () =>
    DataSystem.with(databaseApp, async (apps) => {
      const { primary, standby } = await apps.untilWhole();
      const [near, far] = [await apps.urlAt(apps.peer(primary)), await apps.urlAt(apps.peer(standby))];
      await pgbench('-i', '-q', near);
      const rows = [
        ['the primary', ...(await measure(apps, near))],
        ['another peer', ...(await measure(apps, far))],
      ];
      return {
        method: '`pgbench -S -c 8` for 10 s. A query from another peer passes two runners, and both count.',
        columns: ['client at', 'queries/s', 'runners: µs/query', 'of that in the kernel', 'PostgreSQL: µs/query'],
        rows,
        goals: [
          goal('µs of processor time for a query at the peer of the primary', rows[0][2], '≤ 40', rows[0][2] <= 40),
        ],
      };
    }),
};
