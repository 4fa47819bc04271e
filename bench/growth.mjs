/**
 * Grows a system from one peer to nine and shrinks it to three while clients work: `npm run bench -- growth [--clients
 * 16] [--folder DIR] [--save]`. Clients put and get single keys, each through one peer until it is gone, and retry
 * failed operations through the next one. An operation without an answer within ten seconds is a client-visible error.
 * Exits with 0 if there was no such error and no acknowledged write is missing.
 *
 * `npm run bench -- growth NAME` runs an experiment about sizes instead. See `experiments.mjs`.
 */
import { appendFileSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Cluster } from './chaos/cluster.mjs';
import { runExperiments } from './experiments.mjs';
import { Patient, pause } from './growth/patient.mjs';

if (/^([a-z]|--case$)/.test(process.argv[2] ?? '')) {
  const head = () => '# From an idle peer to large sizes\n\n`npm run bench -- growth NAME`.';
  await runExperiments('growth', head, fileURLToPath(import.meta.url));
  process.exit();
}

const [most, least] = [9, 3];
const steadyMs = 15_000;
const stepMs = 2_000;
const wholeMsMax = 60_000;
const leaveMsMax = 90_000;

const { values: options } = parseArgs({
  options: {
    clients: { type: 'string', default: '16' },
    folder: { type: 'string', default: '.' },
    save: { type: 'boolean', default: false },
  },
});
const clients = Number(options.clients);
if (!(clients > 0)) {
  console.error('Use: npm run bench -- growth [--clients 16] [--folder DIR] [--save]');
  process.exit(2);
}

async function leave(cluster, peer) {
  const deadline = performance.now() + leaveMsMax;
  while (peer.isRunning) {
    await fetch(`http://${peer.http}/leave`, { method: 'POST' }).catch(() => undefined);
    if (performance.now() > deadline) throw new Error(`${peer.name} could not leave in time`);
    await pause(200);
  }
  // Its folder stays until the end: deleting it would stall the clients, which run in this process.
  cluster.forget(peer);
}

async function settle(cluster) {
  const ailment = await cluster.untilWhole(wholeMsMax);
  if (ailment !== undefined) throw new Error(`not well: ${ailment}`);
}

/** Runs `act`, and collects the clients' results meanwhile. */
async function phase(name, patients, act) {
  for (const patient of patients) patient.begin();
  const startedMs = performance.now();
  await act();
  const seconds = (performance.now() - startedMs) / 1_000;
  const taken = patients.flatMap((patient) => patient.taken);
  const sum = (what) => patients.reduce((total, patient) => total + patient[what], 0);
  const row = { name, seconds, taken, retries: sum('retries'), errors: sum('errors') };
  console.log(
    `${name}: p99 ${percentile(taken, 0.99).toFixed(1)} ms, ${row.errors} errors, ${row.retries} tried again`,
  );
  return row;
}

function percentile(taken, share) {
  const sorted = [...taken].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
}

/** Summarizes the time from the first join to the last leave, including the intervals between them. */
function wayOf(rows) {
  const way = rows.slice(1, -1);
  const sum = (what) => way.reduce((total, row) => total + row[what], 0);
  const taken = way.flatMap((row) => row.taken);
  return { name: 'all the way', seconds: sum('seconds'), taken, retries: sum('retries'), errors: sum('errors') };
}

const cluster = new Cluster(options.folder, [], { isApart: false });
const rows = [];
let lost = 0;
try {
  await cluster.add();
  await settle(cluster);
  const patients = Array.from({ length: clients }, (_, index) => new Patient(cluster, index));
  rows.push(await phase('one peer', patients, () => pause(steadyMs)));
  rows.push(
    await phase('from one to three', patients, async () => {
      while (cluster.peers.length < least) await cluster.add();
      await settle(cluster);
    }),
  );
  rows.push(await phase('three peers', patients, () => pause(steadyMs)));
  rows.push(
    await phase('from three to nine', patients, async () => {
      while (cluster.peers.length < most) {
        await cluster.add();
        await pause(stepMs);
      }
      await settle(cluster);
    }),
  );
  rows.push(await phase('nine peers', patients, () => pause(steadyMs)));
  rows.push(
    await phase('from nine to three', patients, async () => {
      // The oldest peers leave first: they lead, and hold the only replicas.
      while (cluster.peers.length > least) {
        await leave(cluster, cluster.peers[0]);
        await pause(stepMs);
      }
      await settle(cluster);
    }),
  );
  rows.push(await phase('three again', patients, () => pause(steadyMs)));
  await Promise.all(patients.map((patient) => patient.end()));
  for (const patient of patients) lost += await patient.countLost();
} finally {
  await cluster.stop();
}
const errors = rows.reduce((sum, row) => sum + row.errors, 0);
function line({ name, seconds, taken, retries, errors: seen }) {
  const [p50, p99, longest] = [0.5, 0.99, 1].map((share) => percentile(taken, share));
  const times = `${p50.toFixed(1)} | ${p99.toFixed(1)} | ${longest.toFixed(0)}`;
  return `| ${name} | ${seconds.toFixed(0)} s | ${Math.round(taken.length / seconds)} | ${times} | ${retries} | ${seen} |`;
}
const report = `
## One to nine peers and back to three, ${clients} clients

${new Date().toISOString().slice(0, 10)}, ${cpus().length} cores (${cpus()[0].model}), Linux ${release()}, Node ${process.versions.node}, shared with other programs.
Command: \`npm run bench -- growth --clients ${clients}\`. Half of the operations are puts; times in milliseconds, of whole operations, with all their tries.

| while | for | operations a second | p50 | p99 | most | tried again | errors seen |
|---|---|---|---|---|---|---|---|
${[...rows, wayOf(rows)].map(line).join('\n')}

${lost} acknowledged writes are missing.
`;
console.log(report);
if (options.save) appendFileSync(join(import.meta.dirname, 'results/growth.md'), report);
process.exit(errors + lost > 0 ? 1 : 0);
