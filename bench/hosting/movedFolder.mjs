import { DataSystem, mostOf, rounds, sumOf } from './data/dataSystem.mjs';
import { NoteWriters, notesApp } from './data/notesApp.mjs';
import { goal } from './deployedApps.mjs';
import { loseHolder } from './keptFolder.mjs';

export async function deployAgain(apps, round) {
  const writers = new NoteWriters(await apps.ingress());
  await writers.untilNotes(20);
  await apps.deployFiles({ ...notesApp, version: String(round) });
  await writers.untilNotes(20);
  return writers.end();
}

export const experiment = {
  title: 'Deployments and stopped peers with a kept folder',
  run: () =>
    DataSystem.with(notesApp, async (apps) => {
      const deployments = await rounds(10, (i) => deployAgain(apps, i));
      const stops = await rounds(5, () => loseHolder(apps, (peer) => peer.stop()));
      const all = [...deployments, ...stops];
      const [missing, failures] = [sumOf(all, 'missing') + sumOf(all, 'broken'), sumOf(all, 'failures')];
      const rowOf = (name, some) => [
        name,
        ...['commits', 'missing', 'failures'].map((one) => sumOf(some, one)),
        mostOf(some, 'pauseSeconds'),
      ];
      return {
        method:
          'Four clients store uploads and rows in SQLite. A stopped peer gets SIGTERM, and its clients use another ingress.',
        columns: ['event', 'acknowledged', 'lost', 'failed requests', 'longest wait in seconds'],
        rows: [rowOf('10 deployments', deployments), rowOf('5 stopped peers', stops)],
        goals: [
          goal('lost commits', missing, '0', missing === 0),
          goal('failed requests', failures, '0', failures === 0),
        ],
      };
    }),
};
