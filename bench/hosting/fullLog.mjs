import { execFileSync } from 'node:child_process';
import { DataSystem, databaseApp, query } from './data/dataSystem.mjs';
import { goal } from './deployedApps.mjs';

const gigabyte = 2 ** 30;
/** About 100 MB of log, and no rows. */
const batch = "select count(pg_logical_emit_message(true, 'bench', repeat('x', 1000000))) from generate_series(1, 100)";

export const experiment = {
  title: 'A standby is away while 3 GB of log are written',
  run: () =>
    DataSystem.with(databaseApp, async (apps) => {
      const { primary, standby, copies } = await apps.untilWhole();
      const away = apps.peer(copies.find(({ peer }) => peer !== standby).peer);
      const url = await apps.urlAt(apps.peer(primary));
      const position = async () => (await query(url, "select (pg_current_wal_lsn() - '0/0')::float8 as at"))[0].at;
      const du = `du -sb ${apps.peer(primary).data}/stores/*/own/*/pg_wal 2>/dev/null; true`;
      await apps.crash(away, true);
      let mostBytes = 0;
      for (const end = (await position()) + 3 * gigabyte; (await position()) < end;) {
        await query(url, batch);
        mostBytes = Math.max(mostBytes, Number.parseInt(execFileSync('sh', ['-c', du]), 10));
      }
      const beganMs = performance.now();
      await apps.system.start(away);
      await apps.untilWhole();
      const [seconds, size] = [(performance.now() - beganMs) / 1_000, mostBytes / gigabyte];
      return {
        method:
          'The third copy is killed. The primary writes as fast as it can. Then the peer starts again, and is copied anew.',
        columns: ['largest size of pg_wal, GB', 'seconds until the standby follows again'],
        rows: [[size, seconds]],
        goals: [
          goal('GB of pg_wal', size, '≤ 1.5', size <= 1.5),
          goal('seconds until it is back', seconds, '≤ 120', seconds <= 120),
        ],
      };
    }),
};
