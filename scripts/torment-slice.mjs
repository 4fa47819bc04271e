// Runs a slice of the torments: node scripts/torment-slice.mjs [COMMIT]. The hash of the commit chooses the first file.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
/** SLICE_SECONDS is the time that the caller has left. A slice gets 3 to 14 minutes of it. */
const offeredMs = 1_000 * Number(process.env.SLICE_SECONDS ?? Number.POSITIVE_INFINITY);
/** A file that still runs at the first time is interrupted. None begins after the second. */
const sliceMsMax = Math.min(14 * 60_000, Math.max(3 * 60_000, offeredMs));
const startMsMax = Math.min(5 * 60_000, sliceMsMax / 2);
const cleanUpMs = 30_000;

function commandsInOrder() {
  const names = readdirSync(join(root, 'test'), { recursive: true });
  const files = names.filter((name) => name.endsWith('.torment.test.ts') && !name.includes('node_modules')).sort();

  return [
    ...files.map((name) => ['npx', 'vitest', 'run', '--project', 'torment', `test/${name}`]),
    ['node', 'scripts/offline.mjs', 'npx', 'vitest', 'run', '--project', 'webrtc', 'test/video/nat.webrtc.test.ts'],
  ];
}

function sliceOf(commit) {
  const hash = execFileSync('git', ['rev-parse', '--verify', commit], { cwd: root, encoding: 'utf8' });
  const commands = commandsInOrder();
  const first = Number.parseInt(hash.slice(0, 8), 16) % commands.length;

  return [...commands.slice(first), ...commands.slice(0, first)];
}

/** Returns `passed`, `failed` or `interrupted`. */
async function run([program, ...words]) {
  const child = spawn(program, words, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'], detached: true });
  let isInterrupted = false;
  const signal = (name) => {
    isInterrupted = true;
    process.kill(-child.pid, name);
  };

  const leftMs = sliceMsMax - performance.now();
  const timers = [setTimeout(signal, leftMs, 'SIGINT'), setTimeout(signal, leftMs + cleanUpMs, 'SIGKILL')];
  const [code] = await once(child, 'exit');
  for (const timer of timers) clearTimeout(timer);

  if (isInterrupted) return 'interrupted';
  return code === 0 ? 'passed' : 'failed';
}

const lines = [];
for (const command of sliceOf(process.argv[2] ?? 'HEAD')) {
  if (performance.now() > startMsMax) break;

  const beganMs = performance.now();
  const outcome = await run(command);
  lines.push(`${outcome} after ${Math.round((performance.now() - beganMs) / 1_000)} s: ${command.at(-1)}`);
  if (outcome === 'failed') process.exitCode = 1;
}

console.log(lines.join('\n'));
