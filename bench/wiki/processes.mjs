import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

/** Starts a process that gets `signal` when this one exits. `words` are further options of setpriv and the command. */
export function spawnBound(words, { signal = 'TERM', env } = {}) {
  const options = { stdio: ['ignore', 'ignore', 'inherit'], cwd: '/', env: { ...process.env, ...env } };
  return spawn('setpriv', ['--pdeathsig', signal, ...words], options);
}

export async function stopProcess(child, signal = 'SIGTERM') {
  if (child.kill(signal)) await once(child, 'exit');
}

/** Seconds of CPU of a process and its descendants, including those that have ended. */
export function cpuSecondsOf(pid) {
  try {
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11, 15);
    const own = ticks.reduce((sum, one) => sum + Number(one), 0) / 100;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    return children.reduce((sum, child) => sum + cpuSecondsOf(child), own);
  } catch (error) {
    // A child has just ended.
    if (error.code === 'ENOENT' || error.code === 'ESRCH') return 0;
    throw error;
  }
}

/** Calls `isReady` until it returns true. An error counts as false. */
export async function until(what, isReady) {
  for (let tries = 0; tries < 600; tries++, await delay(100)) if (await isReady().catch(() => false)) return;
  throw new Error(`${what}: not within a minute`);
}
