// Measures the store under more load than it can handle: npm run bench -- overload [--seconds 8] [--save]
import { fork } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, release } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startPeers } from './shared/clusters.mjs';

const { values: flags } = parseArgs({
  options: { seconds: { type: 'string', default: '8' }, save: { type: 'boolean', default: false } },
});
const connections = 150;
/** Requests in flight per connection, in the closed load that sets the range in which to search for peak throughput. */
const inFlight = 24;
/**
 * Open loads, as shares of the closed load's throughput. The peak is among them, because requests sent in large batches
 * are less work.
 */
const shares = [0.4, 0.55, 0.7, 0.85, 1];
const warmMs = 4_000;
const goal = 0.8;

function run(cluster, job) {
  const generator = fork(new URL('overload/generator.mjs', import.meta.url));
  const durationMs = Number(flags.seconds) * 1000;
  return new Promise((resolve, reject) => {
    generator.once('message', (seen) => {
      generator.removeAllListeners('exit');
      generator.kill();
      resolve({ ...seen, memoryMiB: memoryOf(cluster) });
    });
    generator.once('exit', (code) => reject(new Error(`the generator ended with ${code}`)));
    generator.send({ addresses: cluster.addresses, connections, warmMs, durationMs, ...job });
  });
}

/** Returns the memory of the largest peer. */
function memoryOf({ processes }) {
  const pages = processes.map(({ pid }) => Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]));
  return (Math.max(...pages) * 4096) / 2 ** 20;
}

const lines = [];
const say = (text) => {
  console.log(text);
  lines.push(text);
};
const ms = (value) => (value === undefined ? '' : value.toFixed(0));

function row(name, seen, best) {
  const share = `${((100 * seen.rate) / best).toFixed(0)}%`;
  const numbers = [seen.offered, seen.rate, seen.refused, seen.failed].map((value) => value.toFixed(0));
  const times = [ms(seen.p50Ms), ms(seen.p99Ms), ms(seen.refusedP50Ms)];
  const core = `${(100 * seen.generatorCore).toFixed(0)}%`;
  say(`| ${[name, ...numbers, share, ...times, seen.memoryMiB.toFixed(0), core].join(' | ')} |`);
}

const folder = mkdtempSync(join(process.cwd(), 'bench-data-'));
let cluster;
try {
  mkdirSync(join(folder, 'peers'));
  cluster = await startPeers(join(folder, 'peers'), 7710);
  await run(cluster, { inFlight: 1 });
  say('# Overload\n');
  say(`Command: \`npm run bench -- overload --seconds ${flags.seconds} --save\`\n`);
  say(
    `Machine: ${cpus().length} cores (${cpus()[0].model}), Linux ${release()}, Node ${process.versions.node}; load of the machine before the run ${loadavg()[0].toFixed(1)}.\n`,
  );
  say(
    `Three peers and the generator on the cores of one machine, ${connections} connections spread over the peers, SETs of 128 bytes, synced at a majority.`,
  );
  say(
    'Closed loop: a fixed number of requests is in flight. Open loop: requests are sent at a fixed rate, and latency counts from the scheduled time.',
  );
  say(
    `Each line is ${flags.seconds} s after ${warmMs / 1000} s of the same load. The best is the highest throughput of the open loads up to the rate of the closed one. The closed loop costs less, because its requests and replies come in batches.\n`,
  );
  say(
    '| load | offered /s | done /s | refused /s | other errors /s | of the best | p50 ms | p99 ms | refused after ms (p50) | memory MiB | generator |',
  );
  say('|---|---|---|---|---|---|---|---|---|---|---|');
  const closed = await run(cluster, { inFlight });
  const loads = [];
  for (const share of shares) loads.push(await run(cluster, { rate: share * closed.rate }));
  const best = Math.max(...loads.map(({ rate }) => rate));
  row(`closed, ${inFlight * connections}`, closed, best);
  for (const seen of loads) row(`open, ${(seen.offered / best).toFixed(1)} times`, seen, best);
  let last;
  for (const times of [2, 4]) {
    last = await run(cluster, { rate: times * best });
    row(`open, ${times} times`, last, best);
  }
  row('open, 0.5 times, afterwards', await run(cluster, { rate: best / 2 }), best);
  const share = last.rate / best;
  const ofClosed = ((100 * last.rate) / closed.rate).toFixed(0);
  say(
    `\nAt four times the load ${(100 * share).toFixed(0)}% of the best is done, ${ofClosed}% of the closed load (goal ${100 * goal}%: ${share >= goal ? 'reached' : 'missed'}).`,
  );
  if (flags.save) writeFileSync(new URL('results/overload.md', import.meta.url), `${lines.join('\n')}\n`);
} finally {
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
}
