/**
 * Injects random faults into real peer processes while clients read and write through all of them, and checks the
 * clients' history: `npm run chaos -- --minutes 10 --seed 1 [--peers 5] [--clients 12] [--faults 'kill -9,two halves']
 * [--folder DIR] [--save]`. As root on Linux, each peer has its own network namespace and file system; otherwise no
 * links are cut and no disks are filled. The seed determines the faults; their exact timing depends on the machine.
 * Exits with 0 if nothing was found; otherwise it keeps the folders and the peers' output.
 */
import { parseArgs } from 'node:util';
import { Random } from '../dist/foundation/base/index.js';
import { Cluster, pause } from './chaos/cluster.mjs';
import { Gauges } from './chaos/gauges.mjs';
import { Load } from './chaos/load.mjs';
import { Nemesis } from './chaos/nemesis.mjs';
import { save } from './chaos/report.mjs';

const calmMs = 5_000;
const healMsMax = 240_000;
const words = ['--member-dead-ms', '10000'];

const { values: options } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    peers: { type: 'string', default: '5' },
    clients: { type: 'string', default: '12' },
    faults: { type: 'string' },
    folder: { type: 'string', default: '.' },
    save: { type: 'boolean', default: false },
  },
});
const [minutes, seed, peers, clients] = [options.minutes, options.seed, options.peers, options.clients].map(Number);
if (!(minutes > 0) || !Number.isInteger(seed) || !(peers >= 3 && peers <= 7) || !(clients > 0)) {
  console.error(
    'Use: npm run chaos -- --minutes 10 --seed 1 [--peers 3..7] [--clients 12] [--faults NAME,...] [--save]',
  );
  process.exit(2);
}

/** Injects faults into a cluster for the requested time, and reports the violations. */
async function torment(cluster) {
  const random = new Random(seed);
  for (let i = 0; i < peers; i++) await cluster.add();
  const formed = await cluster.untilWhole(healMsMax);
  if (formed !== undefined) throw new Error(`the system does not form: ${formed}`);
  const gauges = new Gauges(cluster);
  const load = new Load(cluster, random, clients);
  await pause(calmMs);
  const nemesis = new Nemesis(cluster, random, options.faults?.split(','));
  await nemesis.run(minutes * 60_000);
  console.log('All faults are over.');
  const violations = [...nemesis.violations];
  const startedMs = performance.now();
  const ailment = await cluster.untilWhole(healMsMax);
  const healedMs = performance.now() - startedMs;
  if (ailment !== undefined) {
    violations.push(`not well again within ${healMsMax / 1000} s: ${ailment}`);
    await cluster.keepViews('the end');
  }
  await pause(calmMs);
  await load.stop();
  if (ailment === undefined) await load.readAll();
  await gauges.stop();
  violations.push(...load.judge(), ...gauges.judge(), ...cluster.unexpectedEnds());
  return { violations, nemesis, load, gauges, healedMs };
}

const cluster = new Cluster(options.folder, words);
if (cluster.hindrance !== undefined) console.log(`No links are cut and no disks filled: ${cluster.hindrance}`);
let outcome;
try {
  outcome = await torment(cluster);
} finally {
  await cluster.stop(outcome === undefined || outcome.violations.length > 0);
}
const text = save({ ...outcome, minutes, seed, peers, clients, isKept: options.save, hindrance: cluster.hindrance });
console.log(text);
for (const violation of outcome.violations) console.log(`VIOLATION: ${violation}`);
if (outcome.violations.length > 0) console.log(`What the peers said is in ${cluster.folder}/logs.`);
process.exit(outcome.violations.length > 0 ? 1 : 0);
