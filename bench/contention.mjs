/**
 * Measures contention between many transactions over two cells that use the same keys. Twelve clients over three peers
 * each send MULTI, INCR of the same two keys, EXEC in a closed loop, while three more GET one of the keys. The keys are
 * alternately in one cell and in two. `node bench/contention.mjs [--rounds 5] [--seconds 4] [--clients 12] [--save]`
 * after a build.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { RealSystem } from './shared/realSystem.mjs';

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '4' },
    clients: { type: 'string', default: '12' },
    save: { type: 'boolean', default: false },
  },
});
const [rounds, seconds, clients] = [options.rounds, options.seconds, options.clients].map(Number);
const readers = 3;
/** The cells begin at m: both keys in the upper one, and one in each. */
const places = { 'one cell': ['x:1', 'x:2'], 'two cells': ['b:1', 'x:3'] };

function connect({ redis }) {
  const [host, port] = redis.split(':');
  return new Redis({ host, port: Number(port) });
}

function percentile(values, fraction) {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * fraction) - 1)] ?? Number.NaN;
}

/** Runs the load on two keys for a while. Returns the transactions per second and the latencies. */
async function measure(system, [first, second]) {
  const endMs = performance.now() + seconds * 1_000;
  const [reads, writes] = [[], []];
  let done = 0;
  const write = async (_, i) => {
    const redis = connect(system.peers[i % system.peers.length]);
    while (performance.now() < endMs) {
      const begunMs = performance.now();
      const replies = await redis.multi().incr(first).incr(second).exec();
      writes.push(performance.now() - begunMs);
      if (replies.every(([error]) => error === null)) done++;
    }
    redis.disconnect();
  };
  const read = async (_, i) => {
    const redis = connect(system.peers[i % system.peers.length]);
    while (performance.now() < endMs) {
      const begunMs = performance.now();
      await redis.get(first);
      reads.push(performance.now() - begunMs);
    }
    redis.disconnect();
  };
  await Promise.all([...Array.from({ length: clients }, write), ...Array.from({ length: readers }, read)]);
  const [medianMs, p99Ms, writeP99Ms] = [percentile(reads, 0.5), percentile(reads, 0.99), percentile(writes, 0.99)];
  return { perSecond: done / seconds, done, medianMs, p99Ms, writeP99Ms };
}

const system = await RealSystem.start(3);
await system.split(['m']);
const outcomes = Object.fromEntries(Object.keys(places).map((place) => [place, []]));
for (let round = 1; round <= rounds; round++) {
  for (const [place, keys] of Object.entries(places)) {
    const outcome = await measure(system, keys);
    outcomes[place].push(outcome);
    const { perSecond, medianMs, p99Ms } = outcome;
    console.log(
      `round ${round}, ${place}: ${perSecond.toFixed(0)} transactions a second, GET ${medianMs.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms`,
    );
  }
}
const client = connect(system.peers[0]);
let wrong = 0;
for (const [place, keys] of Object.entries(places)) {
  const sum = outcomes[place].reduce((all, { done }) => all + done, 0);
  for (const value of await client.mget(keys)) if (Number(value) !== sum) wrong++;
}
client.disconnect();
await system.stop();

const median = (place, figure) =>
  percentile(
    outcomes[place].map((outcome) => outcome[figure]),
    0.5,
  );
const rows = [
  ['transactions a second', 'perSecond', 0],
  ['transaction, p99, ms', 'writeP99Ms', 1],
  ['GET of such a key, median, ms', 'medianMs', 1],
  ['GET of such a key, p99, ms', 'p99Ms', 1],
].map(([name, figure, digits]) => {
  const [one, two] = Object.keys(places).map((place) => median(place, figure));
  return `| ${name} | ${one.toFixed(digits)} | ${two.toFixed(digits)} | ${(two / one).toFixed(2)} |`;
});
const report = `# Transactions that want the same keys

${clients} clients over three peers increment the same two keys in \`MULTI\`; three more read one of them.

${new Date().toISOString().slice(0, 10)}, ${cpus().length} cores (${cpus()[0].model}), Linux ${release()}, Node ${process.versions.node}. Medians of ${rounds} rounds of ${seconds} s.
Command: \`node bench/contention.mjs --rounds ${rounds} --seconds ${seconds} --clients ${clients}\`

| | both keys in one cell | in two cells | ratio |
|---|---|---|---|
${rows.join('\n')}

${wrong === 0 ? 'All sums are right.' : `${wrong} sums are WRONG.`}
`;
console.log(report);
if (options.save) {
  mkdirSync(join(import.meta.dirname, 'results'), { recursive: true });
  writeFileSync(join(import.meta.dirname, 'results/contention.md'), report);
}
process.exitCode = wrong > 0 ? 1 : 0;
