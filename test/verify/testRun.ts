import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { type CaseResult, casesVariable } from './caseReporter.ts';
import { tierOf } from './tiers.ts';
import type { Run } from './verdicts.ts';

const cleanUpMsMax = 60_000;
const casesPollMs = 1_000;
const errorLengthMax = 300;

export interface RunHost {
  readonly interrupt: AbortSignal;
  /** Called once, soon after a case has failed, while the other cases still run. */
  readonly onFailure?: (run: Run) => void;
}

/** Runs one test with Vitest, whose output goes to the terminal. */
export async function runTest(test: string, secondsMax: number, host: RunHost): Promise<Run> {
  const beganMs = performance.now();
  const cpuBefore = cpuSecondsOfChildren();
  const { end, cases } = await runVitest(test, secondsMax, host);

  const failure = failureIn(cases);
  if (failure !== undefined) return failure;
  if (end === 'interrupted') return { outcome: 'interrupted' };
  if (end === 'late') return { outcome: 'failed', reason: `it exceeded its limit of ${secondsMax} s` };
  if (end === 'error') return { outcome: 'failed', reason: 'Vitest ended with an error' };
  if (end === 'unclean') return { outcome: 'failed', reason: 'it has left a process running' };

  const skipped = cases.find(({ state }) => state !== 'passed');
  if (skipped !== undefined) return { outcome: 'failed', reason: `"${skipped.name}" was skipped` };
  if (cases.length === 0) return { outcome: 'failed', reason: 'no case ran' };

  const seconds = Math.round((performance.now() - beganMs) / 1_000);
  const inCases = Math.round(cases.reduce((sum, { ms }) => sum + ms, 0) / 1_000);
  const cpu = Math.round(cpuSecondsOfChildren() - cpuBefore);
  return { outcome: 'passed', times: { seconds, cpu, setUp: Math.max(0, seconds - inCases) } };
}

function failureIn(cases: readonly CaseResult[]): Run | undefined {
  const failed = cases.find(({ state }) => state === 'failed');
  if (failed === undefined) return undefined;

  const error = stripVTControlCharacters(failed.error ?? '').replace(/\s+/g, ' ');
  return { outcome: 'failed', reason: `"${failed.name}" failed: ${error.slice(0, errorLengthMax)}` };
}

function readCases(path: string): readonly CaseResult[] {
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);

  return lines.map((line) => JSON.parse(line));
}

interface VitestRun {
  readonly end: 'success' | 'error' | 'unclean' | 'late' | 'interrupted';
  readonly cases: readonly CaseResult[];
}

async function runVitest(test: string, secondsMax: number, { interrupt, onFailure }: RunHost): Promise<VitestRun> {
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

  const watch = setInterval(() => {
    const failure = failureIn(readCases(casesPath));
    if (failure === undefined) return;

    clearInterval(watch);
    onFailure?.(failure);
  }, casesPollMs);

  const [code] = await once(child, 'exit');
  clearTimeout(timer);
  clearInterval(watch);
  interrupt.removeEventListener('abort', onInterrupt);

  // A sandbox holds this pipe until it has cleaned up.
  const isClean = await Promise.race([closed.then(() => true), pause(cleanUpMsMax, false, { ref: false })]);
  child.stderr.destroy();

  const cases = readCases(casesPath);
  rmSync(folder, { recursive: true });

  if (killedAs !== undefined) return { end: killedAs, cases };
  if (code !== 0) return { end: 'error', cases };
  return { end: isClean ? 'success' : 'unclean', cases };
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
