import { DataSystem, databaseApp, mostOf, rounds, sumOf, Writers } from './data/dataSystem.mjs';
import { goal } from './deployedApps.mjs';

/** Kills the peer with a role of the database under writes, and starts it again. `role`: `primary` or `standby`. */
export async function loseRole(apps, role, isWhole) {
  const before = await apps.untilWhole();
  const victim = apps.peer(before[role]);
  const url = await apps.urlAt(apps.running.find((peer) => peer !== victim));
  const writers = await Writers.start(url);
  await apps.crash(victim, isWhole);
  await apps.system.until(`another ${role}`, async () => ((await apps.data()) ?? before)[role] !== victim.name, 60_000);
  await writers.untilCommits();
  const result = await writers.end(url);
  await apps.system.start(victim);
  return result;
}

export function experimentFor(role, count, secondsMax) {
  return {
    title: `kill -9 of the peer with the ${role === 'standby' ? 'named standby' : role} of a database`,
    run: () =>
      DataSystem.with(databaseApp, async (apps) => {
        const all = await rounds(count, (i) => loseRole(apps, role, i % 2 === 0));
        const [missing, seconds] = [sumOf(all, 'missing'), mostOf(all, 'pauseSeconds')];
        const median = all.map(({ pauseSeconds }) => pauseSeconds).sort((a, b) => a - b)[count / 2];
        return {
          method: `${count} rounds with four writing clients at another peer. Every other round also kills all processes that the peer has started, PostgreSQL included.`,
          columns: ['acknowledged commits', 'missing', 'seconds without a commit: median', 'longest'],
          rows: [[sumOf(all, 'commits'), missing, median, seconds]],
          goals: [
            goal('acknowledged commits missing', missing, '0', missing === 0),
            goal('longest time without a commit, seconds', seconds, `≤ ${secondsMax}`, seconds <= secondsMax),
          ],
        };
      }),
  };
}

export const experiment = experimentFor('primary', 20, 8);
