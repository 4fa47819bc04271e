import { setTimeout as delay } from 'node:timers/promises';
import { connect, must } from 'selfman/client';
import { urlFor, withPeers } from './withPeers.mjs';

const count = 1_000;
const rounds = 6;
const roundMs = 5_000;
const megabytes = (bytes) => Number((bytes / 1e6).toFixed(1));

/** Connects a client that watches `config/`, and reports each value that it sees. */
async function startClient(url, onValue) {
  const client = await connect(url);
  const watch = must(await client.store.watch({ prefix: 'config/' }));
  void (async () => {
    for await (const change of watch) onValue(must(change).value);
  })();
  return client;
}

async function measure(peers, machine) {
  const writer = await connect(urlFor(peers, 0));
  must(await writer.store.put('config/round', 0));
  await delay(roundMs);
  const before = [process.memoryUsage.rss(), ...peers.residentBytes()];
  const seen = Array(rounds + 1).fill(0);
  const clients = [];
  for (let i = 0; i < count; i++) clients.push(await startClient(urlFor(peers, i), (round) => seen[round]++));
  let most = before;
  const spreadMs = [];
  for (let round = 1; round <= rounds; round++) {
    const beganMs = performance.now();
    must(await writer.store.put('config/round', round));
    while (seen[round] < count) await delay(2);
    spreadMs.push(performance.now() - beganMs);
    const write = async ({ store }, i) => {
      await delay((i * roundMs) / count);
      must(await store.put(`device/${i}`, { round }));
    };
    await Promise.all(clients.map(write));
    most = [process.memoryUsage.rss(), ...peers.residentBytes()].map((bytes, i) => Math.max(bytes, most[i]));
  }
  await Promise.all([writer, ...clients].map(({ close }) => close()));
  const [own, ...growth] = most.map((bytes, i) => bytes - before[i]);
  const [each, largest] = [Math.round(own / count / 1e3), megabytes(Math.max(...growth))];
  return {
    method:
      `${machine}\n\n${count.toLocaleString('en')} clients in one process, a third at each peer. Each watches one prefix, and writes a key of its own every ${roundMs / 1_000} s, for ${rounds} rounds. ` +
      `In each round a watched key changes; all clients had the change after at most ${Math.round(Math.max(...spreadMs))} ms. Memory is resident memory, the largest value after a round.`,
    columns: ['process', 'MB before', 'MB with the clients'],
    rows: ['clients', 'peer a', 'peer b', 'peer c'].map((name, i) => [name, megabytes(before[i]), megabytes(most[i])]),
    goals: [
      { what: 'memory of a client, kB', figure: each, goal: 'at most 150', isMet: each <= 150 },
      { what: 'largest growth of a peer, MB', figure: largest, goal: 'at most 60', isMet: largest <= 60 },
    ],
  };
}

export const experiment = { title: 'A thousand clients that write and watch', run: () => withPeers(measure) };
