import { readdirSync, readFileSync } from 'node:fs';
import { attempt } from '../../../foundation/base/index.ts';

export interface Process {
  readonly pid: number;
  readonly name: string;
  readonly parent: number;
  readonly group: number;
  readonly isDead: boolean;
  readonly cpuMs: number;
  /** Clock ticks from the boot to its start. */
  readonly startTicks: number;
}

/** A value that all descendants of a command inherit: a supplementary group, or the value of `markVariable`. */
export interface Mark {
  readonly kind: 'group' | 'variable';
  readonly id: number;
}

export const markVariable = 'APP_START_ID';
const ticksPerSecond = 100;

/**
 * Returns all processes from `/proc`. Empty on systems other than Linux, and while this process cannot open more files.
 */
export function processes(): readonly Process[] {
  return processIds().flatMap((pid) => processWith(pid) ?? []);
}

export function processIds(): readonly number[] {
  const names = attempt(() => readdirSync('/proc')) ?? [];
  return names.map(Number).filter(Number.isInteger);
}

/** Returns an empty text if the process has exited or access is denied. */
export function readProcFile(pid: number | 'self', name: string): string {
  return attempt(() => readFileSync(`/proc/${pid}/${name}`, 'utf8')) ?? '';
}

/** Returns undefined if there is no such process. */
export function processWith(pid: number): Process | undefined {
  const stat = readProcFile(pid, 'stat');
  if (stat === '') return undefined;

  // The name of the program is in parentheses, and may itself contain parentheses.
  const end = stat.lastIndexOf(')');
  const fields = stat.slice(end + 2).split(' ');
  const ticks = [11, 12, 13, 14].reduce((sum, at) => sum + Number(fields[at]), 0);
  return {
    pid,
    name: stat.slice(stat.indexOf('(') + 1, end),
    parent: Number(fields[1]),
    group: Number(fields[2]),
    // The first thread of a process may end before the others.
    isDead: (fields[0] === 'Z' || fields[0] === 'X') && Number(fields[17]) <= 1,
    cpuMs: (ticks * 1_000) / ticksPerSecond,
    startTicks: Number(fields[19]),
  };
}

/** Whether a signal has suspended a process. */
export function isStopped(pid: number): boolean {
  return /^State:\s*T/m.test(readProcFile(pid, 'status'));
}

/** Returns the processes that `isRoot` selects, and all their descendants. */
export function withDescendants(all: readonly Process[], isRoot: (one: Process) => boolean): readonly Process[] {
  const found = new Set(all.filter(isRoot));
  for (const { pid } of found) for (const one of all) if (one.parent === pid) found.add(one);
  return [...found];
}

/** Sorts processes so that each stands after its ancestors. IDs do not show that, because they wrap around. */
export function parentsFirst(pids: readonly number[], all: readonly Process[]): readonly number[] {
  const parents = new Map(all.map(({ pid, parent }) => [pid, parent]));
  const depthOf = (pid: number): number => {
    const line = new Set([pid]);
    for (const one of line) line.add(parents.get(one) ?? one);
    return line.size;
  };

  const depths = new Map(pids.map((pid) => [pid, depthOf(pid)]));
  return pids.toSorted((a, b) => depths.get(a)! - depths.get(b)!);
}

/** Caches the marks of each table entry, because all instances search the same table. */
const marks = { group: new WeakMap<Process, number>(), variable: new WeakMap<Process, number>() };
const markSources = {
  group: { file: 'status', pattern: /^Groups:\s*(\d+) *$/m },
  variable: { file: 'environ', pattern: new RegExp(`(?:^|\0)${markVariable}=(\\d+)`) },
};

export function hasMark(one: Process, { kind, id }: Mark): boolean {
  const { file, pattern } = markSources[kind];
  if (!marks[kind].has(one)) marks[kind].set(one, Number(pattern.exec(readProcFile(one.pid, file))?.[1]));
  return marks[kind].get(one) === id;
}

export function isMarkInUse(mark: Mark): boolean {
  return processes().some((one) => hasMark(one, mark));
}

/** Whether a group still has a running process. Without a process table, zombies count too. */
export function isAlive(group: number): boolean {
  if (!signal(-group, 0)) return false;
  const all = processes();
  return all.length === 0 || all.some((one) => one.group === group && !one.isDead);
}

/** Returns false if there is no such process any more. A negative `pid` is a process group. */
export function signal(pid: number, name: NodeJS.Signals | number): boolean {
  return attempt(() => process.kill(pid, name)) ?? false;
}
