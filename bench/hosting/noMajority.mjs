import { DataSystem, databaseApp, Writers } from './data/dataSystem.mjs';
import { goal, pause } from './deployedApps.mjs';

const seconds = 60;

export const experiment = {
  title: 'A database without the store',
  run: () =>
    DataSystem.with(databaseApp, async (apps) => {
      const { primary, standby } = await apps.untilWhole();
      const pair = [apps.peer(primary), apps.peer(standby)];
      const url = await apps.urlAt(pair[0]);
      const writers = await Writers.start(url);
      for (const peer of pair) apps.pause(peer, false);
      const beganMs = performance.now();
      await pause(1_000 * seconds);
      const perSecond = new Array(seconds).fill(0);
      for (const atMs of writers.acknowledged.values())
        if (atMs >= beganMs && atMs < beganMs + 1_000 * seconds) perSecond[Math.floor((atMs - beganMs) / 1_000)]++;
      for (const peer of pair) apps.resume(peer);
      await apps.untilWhole();
      await writers.untilCommits();
      const [{ missing }, fewest] = [await writers.end(url), Math.min(...perSecond)];
      return {
        method: `The processes with the store are paused for ${seconds} s on the peers of the primary and the named standby. Their runners and PostgreSQL go on.`,
        columns: ['commits without the store', 'fewest in a second', 'missing'],
        rows: [[perSecond.reduce((a, b) => a + b), fewest, missing]],
        goals: [
          goal('fewest commits in a second', fewest, '> 0', fewest > 0),
          goal('acknowledged commits missing', missing, '0', missing === 0),
        ],
      };
    }),
};
