import { join } from 'node:path';
import { DatabaseClient, installLibraries, libraries, table } from './data/databaseClients.mjs';
import { DataSystem, databaseApp, mostOf, query, rounds, sumOf } from './data/dataSystem.mjs';
import { goal } from './deployedApps.mjs';

const roundCount = 6;
const limitMs = 60_000;

/** Waits until each client has 100 more commits. */
function untilCommits(apps, clients) {
  const counts = clients.map(({ acknowledged }) => acknowledged.size);
  const isDone = () => clients.every(({ acknowledged }, i) => acknowledged.size >= counts[i] + 100);
  return apps.system.until('commits of all clients', isDone, limitMs);
}

/** `stored`: the ids of all rows. */
function resultOf({ acknowledged, errors }, stored) {
  const times = [...acknowledged.values()];
  return {
    ...{ errors, commits: times.length, failures: errors.length },
    missing: [...acknowledged.keys()].filter((id) => !stored.has(id)).length,
    pauseSeconds: times.reduce((most, atMs, i) => Math.max(most, atMs - (times[i - 1] ?? atMs)), 0) / 1_000,
  };
}

/** Stops the peer with the primary under transactions, and starts it again. Returns a result for each library. */
async function movePrimary(apps, folder, isAtStandby) {
  const { primary, standby } = await apps.untilWhole();
  const url = await apps.urlAt(apps.running.find(({ name }) => name !== primary && (name === standby) === isAtStandby));
  const clients = libraries.map((library) => new DatabaseClient(library, folder, url));
  try {
    await untilCommits(apps, clients);
    await apps.peer(primary).stop();
    await untilCommits(apps, clients);
  } finally {
    await Promise.all(clients.map((client) => client.end()));
  }
  const stored = new Set((await query(url, 'select id from commits')).map(({ id }) => Number(id)));
  await apps.system.start(apps.peer(primary));
  return clients.map((client) => resultOf(client, stored));
}

function rowOf(library, results) {
  const pauses = results.map(({ pauseSeconds }) => pauseSeconds).sort((a, b) => a - b);
  const sums = ['commits', 'missing', 'failures'].map((name) => sumOf(results, name));
  return [library, ...sums, pauses[roundCount / 2], pauses.at(-1)];
}

export const experiment = {
  title: 'SIGTERM of the peer with the primary of a database',
  run: () =>
    DataSystem.with(databaseApp, async (apps) => {
      const folder = join(apps.folder, 'libraries');
      await installLibraries(folder);
      await query(await apps.urlAt(apps.running[0]), table);
      const moves = await rounds(roundCount, (i) => movePrimary(apps, folder, i % 2 === 0));
      const all = moves.flat();
      for (const error of new Set(all.flatMap(({ errors }) => errors))) console.error(`A transaction failed: ${error}`);
      const [failures, missing, seconds] = [sumOf(all, 'failures'), sumOf(all, 'missing'), mostOf(all, 'pauseSeconds')];
      return {
        method: `${roundCount} rounds. Each library runs four loops of transactions with two inserts, and retries none: \`pg\` with a pool and a named prepared statement, psycopg 3, which prepares statements by itself, and Prisma 7 with interactive transactions and its default timeouts. They use the gate of the named standby and that of the third peer in turn.`,
        columns: ['library', 'commits', 'missing', 'failed', 'seconds without a commit: median', 'longest'],
        rows: libraries.map((library, i) =>
          rowOf(
            library,
            moves.map((move) => move[i]),
          ),
        ),
        goals: [
          goal('failed transactions', failures, '0', failures === 0),
          goal('acknowledged commits missing', missing, '0', missing === 0),
          goal('longest time without a commit, seconds', seconds, '≤ 3', seconds <= 3),
        ],
      };
    }),
};
