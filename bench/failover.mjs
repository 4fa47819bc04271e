/**
 * Measures how long writes stop when the leader is lost. Three peers run as processes, and 32 clients write in closed
 * loops through all of them. Each try sends kill -9 (or SIGSTOP) to the leader, measures the time until writes are
 * acknowledged again, and brings the peer back. `node bench/failover.mjs [--tries 100] [--fault kill|pause] [--clients
 * 32] [--save]` after a build, in a folder on a real disk. `--fault stop` alternates SIGTERM and kill in the same run,
 * and compares the longest wait of any client of the other peers. `--cells 40` spreads the keys over that many cells,
 * all led by that peer.
 */
import { appendFileSync, mkdirSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { borderOf, clientPatienceMs, Writers } from './failover/writers.mjs';
import { pause, RealSystem } from './shared/realSystem.mjs';

/** The minimum time for which the leader is paused. */
const pausedMs = 3_000;
/** Undisturbed writes before each fault. */
const calmMs = 500;
const goalMs = 2_000;

const { values: options } = parseArgs({
  options: {
    tries: { type: 'string', default: '100' },
    fault: { type: 'string', default: 'kill' },
    clients: { type: 'string', default: '32' },
    cells: { type: 'string', default: '1' },
    save: { type: 'boolean', default: false },
  },
});
const tries = Number(options.tries);
const clients = Number(options.clients);
const cells = Number(options.cells);
if (!(tries > 0) || !(clients > 0) || !(cells > 0) || !['kill', 'pause', 'stop'].includes(options.fault)) {
  console.error(
    'Use: node bench/failover.mjs [--tries 100] [--fault kill|pause|stop] [--clients 32] [--cells 1] [--save]',
  );
  process.exit(2);
}

const signals = { kill: 'SIGKILL', pause: 'SIGSTOP', stop: 'SIGTERM' };

/** Fails the leader once, and brings it back. */
async function tryOnce(system, writers, fault) {
  const leader = await system.agreedLeader();
  await pause(calmMs);
  writers.mark();
  leader.process.kill(signals[fault]);
  await system.until('a write of every client', () => writers.allServed);
  if (fault === 'stop') await system.until('the end of the process', () => leader.process.exitCode !== null);
  const waitMs = writers.longestWaitMs(leader.redis);
  const outcome = { gapMs: writers.longestGapMs, slowestMs: writers.slowestMs, waitMs };
  if (fault === 'stop') await leader.start();
  else if (fault === 'kill') {
    await system.until('the end of the process', () => leader.process.signalCode !== null);
    await leader.start();
  } else {
    await pause(Math.max(0, pausedMs - outcome.slowestMs));
    leader.process.kill('SIGCONT');
  }
  await system.untilWhole();
  return outcome;
}

function percentile(values, fraction) {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * fraction) - 1)];
}

function row(name, values) {
  const within = values.filter((value) => value <= goalMs).length;
  const figures = [percentile(values, 0.5), percentile(values, 0.99), Math.max(...values)];
  return `| ${name} | ${figures.map((value) => `${Math.round(value)} ms`).join(' | ')} | ${within} of ${values.length} |`;
}

const system = await RealSystem.start(3);
const writers = new Writers(
  system.peers.map(({ redis }) => redis),
  clients,
  cells,
);
await system.split(Array.from({ length: cells - 1 }, (_, i) => borderOf(i + 1)));
/** The faults of each round: a planned stop is measured beside a crash. */
const faults = options.fault === 'stop' ? ['stop', 'kill'] : [options.fault];
const outcomes = Object.fromEntries(faults.map((fault) => [fault, []]));
for (let i = 1; i <= tries; i++) {
  for (const fault of faults) {
    const outcome = await tryOnce(system, writers, fault);
    outcomes[fault].push(outcome);
    const { gapMs, slowestMs, waitMs } = outcome;
    const figures = [
      `gap ${Math.round(gapMs)}`,
      `slowest client ${Math.round(slowestMs)}`,
      `others ${Math.round(waitMs)}`,
    ];
    process.stdout.write(`${fault} ${i}: ${figures.join(', ')} ms\n`);
  }
}
await writers.stop();
let lost = 0;
for (const { redis } of system.peers) lost += await writers.countLost(redis);
await system.stop();

const names = { kill: 'kill -9', pause: 'SIGSTOP', stop: 'SIGTERM' };
const rows = faults.flatMap((fault) => {
  const of = (figure) => outcomes[fault].map((outcome) => outcome[figure]);
  return [
    row(`${names[fault]}: longest time without any acknowledged write`, of('gapMs')),
    row(`${names[fault]}: until every client has written again`, of('slowestMs')),
    row(`${names[fault]}: longest wait of a client of the other peers`, of('waitMs')),
  ];
});
const report = `
## ${faults.map((fault) => names[fault]).join(' and ')} of the leader of ${cells} ${cells === 1 ? 'cell' : 'cells'}, ${tries} times

${new Date().toISOString().slice(0, 10)}, ${cpus().length} cores (${cpus()[0].model}), Linux ${release()}, Node ${process.versions.node}.
${clients} clients that wait at most ${clientPatienceMs} ms for a reply and then turn to the next peer.
Command: \`node bench/failover.mjs --tries ${tries} --fault ${options.fault} --clients ${clients} --cells ${cells}\`

| from the fault | p50 | p99 | most | within ${goalMs / 1000} s |
|---|---|---|---|---|
${rows.join('\n')}

${writers.acknowledged.toLocaleString('en')} writes acknowledged, ${writers.unknown.toLocaleString('en')} without an answer, ${lost} acknowledged and lost.
`;
console.log(report);
if (options.save) {
  mkdirSync(join(import.meta.dirname, 'results'), { recursive: true });
  appendFileSync(join(import.meta.dirname, 'results/failover.md'), report);
}
process.exitCode = lost > 0 ? 1 : 0;
