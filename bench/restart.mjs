/**
 * Measures how soon all peers serve again after they all failed at once: `npm run bench -- restart [--gigabytes 1]
 * [--tries 3] [--save]`, in a folder on a real disk. Three peers with that much data are killed (kill -9) under load at
 * the same moment, and restarted together. This is repeated once with a cold page cache, as after a power failure, and
 * once after a clean stop. The acknowledged writes are read back each time.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, readdirSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Writers } from './failover/writers.mjs';
import { countMissing, fill, rewrite, valueBytes } from './restart/load.mjs';
import { pause, RealSystem } from './shared/realSystem.mjs';
import { RedisClient } from './shared/redisClient.mjs';

const goalMs = 3_000;
const loadMs = 4_000;
const clients = 16;
const askAgainMs = 10;

const { values: options } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '1' },
    tries: { type: 'string', default: '3' },
    save: { type: 'boolean', default: false },
  },
});
const [gigabytes, tries] = [Number(options.gigabytes), Number(options.tries)];
if (!(gigabytes > 0) || !(tries > 0)) {
  console.error('Use: npm run bench -- restart [--gigabytes 1] [--tries 3] [--save]');
  process.exit(2);
}
const keys = Math.ceil((gigabytes * 1e9) / valueBytes);

/** Measures when a peer is reachable, and when it has answered a write and a read. */
async function untilServed(peer) {
  for (;;) {
    const line = new RedisClient(peer.redis);
    const reachedMs = await line.ready.then(
      () => performance.now(),
      () => undefined,
    );
    const isServed =
      reachedMs !== undefined &&
      (await line.put(`restart:${peer.name}`, Buffer.from('x'))) &&
      (await line.get(`restart:${peer.name}`));
    line.close();
    if (isServed) return { reachedMs, servedMs: performance.now() };
    await pause(askAgainMs);
  }
}

/** Evicts the synced pages of a peer's files from the page cache. */
function forgetFiles({ data }) {
  for (const part of ['journal', 'state']) {
    for (const file of readdirSync(join(data, part))) {
      const path = join(data, part, file);
      execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none']);
    }
  }
}

/** Stops all peers at the same moment while clients write, and restarts them together. */
async function tryOnce(name, signal, between = () => {}) {
  const addresses = system.peers.map(({ redis }) => redis);
  const writers = new Writers(addresses, clients);
  const load = rewrite(addresses, keys);
  await pause(loadMs);
  const ended = system.peers.map((peer) => peer.end(signal));
  load.kill('SIGKILL');
  await Promise.all([...ended, writers.stop()]);
  for (const peer of system.peers) between(peer);
  const startedMs = performance.now();
  const starting = system.peers.map((peer) => peer.start());
  const seen = await Promise.all(system.peers.map(untilServed));
  await Promise.all(starting);
  const lost = (await writers.countLost(addresses[0])) + (await countMissing(addresses[1], keys));
  const last = (what) => Math.max(...seen.map((one) => one[what])) - startedMs;
  const row = { name, reachedMs: last('reachedMs'), servedMs: last('servedMs'), lost, read: writers.acknowledged };
  console.log(`${name}: serving after ${Math.round(row.servedMs)} ms, ${lost} acknowledged and lost`);
  await system.untilWhole();
  return row;
}

const system = await RealSystem.start(3);
const rows = [];
try {
  console.log(`Writing ${keys.toLocaleString('en')} values of ${valueBytes} bytes ...`);
  const addresses = system.peers.map(({ redis }) => redis);
  await fill(addresses, keys);
  for (let i = 1; i <= tries; i++) rows.push(await tryOnce(`kill -9, ${i}`, 'SIGKILL'));
  rows.push(await tryOnce('kill -9, and their files are not in memory', 'SIGKILL', forgetFiles));
  rows.push(await tryOnce('a clean stop', 'SIGTERM'));
} finally {
  await system.stop();
}
const lost = rows.reduce((sum, row) => sum + row.lost, 0);
const within = rows.filter(({ servedMs }) => servedMs <= goalMs).length;
const line = (row) =>
  `| ${row.name} | ${Math.round(row.reachedMs)} ms | ${Math.round(row.servedMs)} ms | ${row.lost} |`;
const report = `
## All three peers at once, ${gigabytes} GB

${new Date().toISOString().slice(0, 10)}, ${cpus().length} cores (${cpus()[0].model}), Linux ${release()}, Node ${process.versions.node}.
${keys.toLocaleString('en')} values of ${valueBytes} bytes, written further until the peers ended. Times are from the start of the processes, of the slowest peer.
Command: \`npm run bench -- restart --gigabytes ${gigabytes} --tries ${tries}\`

| after | clients can connect | a write and a read are answered | acknowledged and lost |
|---|---|---|---|
${rows.map(line).join('\n')}

${within} of ${rows.length} within ${goalMs / 1_000} s. Read again each time: all that was acknowledged to ${clients} clients in the last ${loadMs / 1_000} s, and thousands of the other keys.
`;
console.log(report);
if (options.save) appendFileSync(join(import.meta.dirname, 'results/restart.md'), report);
process.exitCode = lost > 0 ? 1 : 0;
