import { spawnSync } from 'node:child_process';
import { probeMsMax } from './limits.ts';
import { type Process, readProcFile } from './processTable.ts';

/** The memory of some processes together. */
export interface MemoryUse {
  readonly bytes: number;
  /** Without the pages of files, which the kernel can take back. */
  readonly ownBytes: number;
}

/**
 * Above `exactFromBytes` a shared page counts once (`Pss`), which costs the kernel a walk over all pages. Below it the
 * sum of the resident sizes is enough.
 */
export function memoryUseOf(members: readonly Process[], exactFromBytes: number): MemoryUse {
  const statuses = members.map(({ pid }) => ({ pid, status: readProcFile(pid, 'status') }));
  const sizesOf = (field: string): readonly number[] => statuses.map(({ status }) => bytesIn(status, field) ?? 0);

  // The processes of a database all map the same shared memory.
  const ownBytes = sum(sizesOf('RssAnon')) + Math.max(0, ...sizesOf('RssShmem'));
  const resident = sum(sizesOf('VmRSS'));
  if (resident <= exactFromBytes) return { bytes: resident, ownBytes };

  const exact = statuses.map(({ pid, status }) => bytesIn(rollupOf(pid, status), 'Pss') ?? bytesIn(status, 'VmRSS'));
  const bytes = sum(exact.map((one) => one ?? 0));
  return { bytes, ownBytes: Math.min(bytes, ownBytes) };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((all, one) => all + one, 0);
}

/** The kernel reports these sizes in KiB, whatever the page size. */
function bytesIn(text: string, field: string): number | undefined {
  const kibibytes = new RegExp(`^${field}:\\s*(\\d+) kB`, 'm').exec(text)?.[1];
  return kibibytes === undefined ? undefined : Number(kibibytes) * 1_024;
}

/** In a container root may be unable to read this for another user, but that user can. */
function rollupOf(pid: number, status: string): string {
  const rollup = readProcFile(pid, 'smaps_rollup');
  const uid = Number(/^Uid:\s*(\d+)/m.exec(status)?.[1] ?? 0);
  if (rollup !== '' || uid === 0 || process.getuid?.() !== 0) return rollup;
  const options = { uid, gid: uid, env: {}, timeout: probeMsMax };
  return String(spawnSync('/bin/cat', [`/proc/${pid}/smaps_rollup`], options).stdout);
}

export function memoryProblem(usedBytes: number, allowedBytes: number): string {
  const [used, most] = [usedBytes, allowedBytes].map((one) => Math.round(one / 1_048_576));
  return `it used ${used} MB of memory, and may use ${most} MB`;
}
