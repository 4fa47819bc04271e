import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type CaseResult, casesVariable } from './caseReporter.ts';
import { tierOf } from './tiers.ts';
import type { Run } from './verdicts.ts';

const cleanUpMsMax = 60_000;

/** Runs one test with Vitest, whose output goes to the terminal. */
export async function runTest(test: string, secondsMax: number, interrupt: AbortSignal): Promise<Run> {
  const beganMs = performance.now();
  const cpuBefore = cpuSecondsOfChildren();
  const { end, cases } = await runVitest(test, secondsMax, interrupt);

  const failed = cases.find(({ state }) => state === 'failed');
  if (failed !== undefined) return { outcome: 'failed', reason: `"${failed.name}" failed` };
  if (end === 'interrupted') return { outcome: 'interrupted' };
  if (end === 'late') return { outcome: 'failed', reason: `it exceeded its limit of ${secondsMax} s` };
  if (end === 'error') return { outcome: 'failed', reason: 'Vitest ended with an error' };

  const skipped = cases.find(({ state }) => state !== 'passed');
  if (skipped !== undefined) return { outcome: 'failed', reason: `"${skipped.name}" was skipped` };
  if (cases.length === 0) return { outcome: 'failed', reason: 'no case ran' };

  const seconds = Math.round((performance.now() - beganMs) / 1_000);
  const inCases = Math.round(cases.reduce((sum, { ms }) => sum + ms, 0) / 1_000);
  const cpu = Math.round(cpuSecondsOfChildren() - cpuBefore);
  return { outcome: 'passed', times: { seconds, cpu, setUp: Math.max(0, seconds - inCases) } };
}

interface VitestRun {
  readonly end: 'success' | 'error' | 'late' | 'interrupted';
  readonly cases: readonly CaseResult[];
}

async function runVitest(test: string, secondsMax: number, interrupt: AbortSignal): Promise<VitestRun> {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-verify-'));
  const casesPath = join(folder, 'cases');
  writeFileSync(casesPath, '');

  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...commandOf(test)], {
    env: { ...process.env, [casesVariable]: casesPath },
    stdio: ['ignore', 'inherit', 'pipe'],
    detached: true,
  });
  const closed = once(child.stderr, 'close');
  child.stderr.on('data', (chunk) => process.stderr.write(chunk));

  let killedAs: VitestRun['end'] | undefined;
  const kill = (end: VitestRun['end']): void => {
    killedAs ??= end;
    process.kill(-child.pid!, 'SIGKILL');
  };
  const onInterrupt = (): void => kill('interrupted');
  const timer = setTimeout(() => kill('late'), secondsMax * 1_000);
  interrupt.addEventListener('abort', onInterrupt);

  const [code] = await once(child, 'exit');
  clearTimeout(timer);
  interrupt.removeEventListener('abort', onInterrupt);

  // A sandbox holds this pipe until it has cleaned up.
  await Promise.race([closed, pause(cleanUpMsMax, undefined, { ref: false })]);
  child.stderr.destroy();

  const lines = readFileSync(casesPath, 'utf8').split('\n').slice(0, -1);
  rmSync(folder, { recursive: true });
  return { end: killedAs ?? (code === 0 ? 'success' : 'error'), cases: lines.map((line) => JSON.parse(line)) };
}

function commandOf(test: string): readonly string[] {
  const tier = tierOf(test);
  const vitest = [process.execPath, 'node_modules/vitest/vitest.mjs', 'run', `--project=${tier}`];

  if (tier === 'unit') return [...vitest, '--project=isolated'];
  if (tier === 'slow') return vitest;
  if (tier === 'webrtc') return [process.execPath, 'scripts/offline.mjs', ...vitest, test];
  return [...vitest, test];
}

/** The fields `cutime` and `cstime` of proc_pid_stat(5), which count hundredths of a second. */
function cpuSecondsOfChildren(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ');

  return (Number(fields[13]) + Number(fields[14])) / 100;
}
