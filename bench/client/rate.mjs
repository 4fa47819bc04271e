import { Redis } from 'ioredis';
import { connect, must, text, textKey } from 'selfman/client';
import { median } from '../store/lab.mjs';
import { withPeers } from './withPeers.mjs';

const keys = 10_000;
const value = 'v'.repeat(100);
const rounds = 5;
const roundMs = 1_000;

/** Operations a second with `callers` that each wait for their answer. */
async function rateOf(operate, callers) {
  const beganMs = performance.now();
  let done = 0;
  const call = async () => {
    while (performance.now() < beganMs + roundMs) await operate(`key${done++ % keys}`);
  };
  await Promise.all(Array.from({ length: callers }, call));
  return (1_000 * done) / (performance.now() - beganMs);
}

async function compare(ours, theirs, callers) {
  const pairs = [];
  for (let round = 0; round <= rounds; round++)
    pairs.push([await rateOf(ours, callers), await rateOf(theirs, callers)]);
  // The first round warms up.
  const medianOf = (figure) => median(pairs.slice(1).map(figure));
  return [medianOf(([a]) => a), medianOf(([, b]) => b), Number(medianOf(([a, b]) => a / b).toFixed(2))];
}

async function measure(peers, machine) {
  const url = `redis://${await peers.leaderAddress()}`;
  const [client, redis] = [await connect(url), new Redis(url)];
  const store = client.store.as(textKey, text);
  await Promise.all(Array.from({ length: keys }, (_, i) => redis.set(`key${i}`, value)));
  const works = {
    get: [async (key) => must(await store.get(key)), (key) => redis.get(key)],
    put: [async (key) => must(await store.put(key, value)), (key) => redis.set(key, value)],
  };
  const rows = [];
  for (const [work, [ours, theirs]] of Object.entries(works))
    for (const callers of [1, 64]) rows.push([work, callers, ...(await compare(ours, theirs, callers))]);
  redis.disconnect();
  await client.close();
  return {
    method: `${machine}\n\nOne connection each to the leader, with default options; values of ${value.length} bytes. Medians of ${rounds} alternating rounds of ${roundMs / 1_000} s.`,
    columns: ['work', 'callers', 'connect /s', 'ioredis /s', 'ratio'],
    rows,
    goals: rows.map(([work, callers, , , figure]) => {
      return {
        what: `${work}, ${callers} at once, beside ioredis`,
        figure,
        goal: 'at least 0.8',
        isMet: figure >= 0.8,
      };
    }),
  };
}

export const experiment = { title: 'Rate beside ioredis', run: () => withPeers(measure) };
