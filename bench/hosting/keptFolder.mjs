import { DataSystem, mostOf, rounds, sumOf } from './data/dataSystem.mjs';
import { NoteWriters, notesApp } from './data/notesApp.mjs';
import { goal } from './deployedApps.mjs';

/** Ends the peer with the folder under writes, and starts it again after another peer has taken over. */
export async function loseHolder(apps, end) {
  const victim = apps.peer((await apps.untilWhole()).primary);
  const writers = new NoteWriters(await apps.ingress(victim.name));
  await writers.untilNotes(200 + Math.random() * 200);
  await end(victim);
  await apps.system.until(
    'another holder',
    async () => ((await apps.data())?.primary ?? victim.name) !== victim.name,
    90_000,
  );
  await writers.untilNotes(20);
  await apps.system.start(victim);
  return writers.end();
}

export const experiment = {
  title: 'kill -9 of the peer with a copied folder',
  run() {
    process.env.SELFMAN_VOLUMES = 'off';

    return DataSystem.with(notesApp, async (apps) => {
      const giveUp = (peer, isWhole) => apps.crash(peer, isWhole).then(() => apps.giveUpHolder());
      const all = await rounds(20, (i) => loseHolder(apps, (peer) => giveUp(peer, i % 4 !== 3)));
      const [broken, seconds] = [sumOf(all, 'broken'), mostOf(all, 'lostSeconds')];
      return {
        method:
          '20 rounds. Four clients store uploads and rows in SQLite. In 15 rounds all processes that the peer has started die with it. `apps promote --lose-commits` then chooses the newest copy. After each round `integrity_check` runs, and the uploads are compared.',
        columns: ['acknowledged', 'lost', 'broken files', 'most seconds of lost commits', 'longest time without one'],
        rows: [[sumOf(all, 'commits'), sumOf(all, 'missing'), broken, seconds, mostOf(all, 'pauseSeconds')]],
        goals: [
          goal('broken files', broken, '0', broken === 0),
          goal('seconds of lost commits', seconds, '≤ 3', seconds <= 3),
        ],
      };
    });
  },
};
