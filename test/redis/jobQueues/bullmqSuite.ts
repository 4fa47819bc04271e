// Runs BullMQ's own tests against Redis and against three peers, and compares them. See CONTRIBUTING.md.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { Processes } from '../../fixtures/peers/processes.ts';

interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[];
  }[];
}

const passedShareMin = 0.98;
/** Many tests use this address, whatever the environment says. */
const host = '127.0.0.1';
const port = '6379';

async function runSuite(checkout: string, reportFile: string): Promise<void> {
  const words = ['run', '--no-file-parallelism', '--reporter=verbose', '--reporter=json', `--outputFile=${reportFile}`];
  await once(spawn(join(checkout, 'node_modules/.bin/vitest'), words, { cwd: checkout, stdio: 'inherit' }), 'exit');
}

async function runOnRedis(checkout: string, reportFile: string): Promise<void> {
  const server = spawn('redis-server', ['--bind', host, '--port', port, '--save', ''], { stdio: 'ignore' });
  try {
    await runSuite(checkout, reportFile);
  } finally {
    server.kill();
    await once(server, 'exit');
  }
}

/** The tests talk to a follower. */
async function runOnPeers(checkout: string, reportFile: string): Promise<void> {
  const processes = await Processes.start(2);
  try {
    await processes.startPeer('c', { address: `${host}:0`, http: `${host}:0`, redis: `${host}:${port}` });
    await processes.untilWhole();
    await runSuite(checkout, reportFile);
  } finally {
    await processes.stop();
  }
}

/** A name has the place of its test in the file, because some titles occur twice. */
function passedIn(reportFile: string): readonly string[] {
  const { testResults }: Report = JSON.parse(readFileSync(reportFile, 'utf8'));
  return testResults.flatMap(({ name, assertionResults }) =>
    assertionResults.flatMap(({ fullName, status }, place) =>
      status === 'passed' ? `${basename(name)} ${place}: ${fullName}` : [],
    ),
  );
}

// Some tests name addresses of other machines.
if (process.env.SELFMAN_OFFLINE !== '1' || process.argv.length !== 3) {
  console.error('Usage: npm run bullmq-suite -- CHECKOUT');
  process.exit(2);
}

const checkout = resolve(process.argv[2]);
const redisReport = join(checkout, 'report-redis.json');
const peersReport = join(checkout, 'report-selfman.json');
if (!existsSync(redisReport)) await runOnRedis(checkout, redisReport);
await runOnPeers(checkout, peersReport);

const expected = passedIn(redisReport);
const passed = new Set(passedIn(peersReport));
const missing = expected.filter((name) => !passed.has(name));
for (const name of missing) console.log(`passes only on Redis: ${name}`);
console.log(`${expected.length - missing.length} of the ${expected.length} tests that pass on Redis pass on Selfman.`);
process.exitCode = 1 - missing.length / expected.length >= passedShareMin ? 0 : 1;
