import { spawnSync } from 'node:child_process';
import { freemem, totalmem } from 'node:os';
import { probeMsMax } from './limits.ts';
import { type Process, readProcFile } from './processTable.ts';

/**
 * Returns the bytes of memory that processes use together. Above `exactFromBytes` a shared page counts once (`Pss`),
 * which costs the kernel a walk over all pages. Below it the sum of the resident sizes is enough.
 */
export function memoryUseOf(members: readonly Process[], exactFromBytes: number): number {
  const statuses = members.map(({ pid }) => ({ pid, status: readProcFile(pid, 'status') }));
  const resident = statuses.reduce((sum, { status }) => sum + (bytesIn(status, 'VmRSS') ?? 0), 0);
  if (resident <= exactFromBytes) return resident;
  const exact = statuses.map(({ pid, status }) => bytesIn(rollupOf(pid, status), 'Pss') ?? bytesIn(status, 'VmRSS'));
  return exact.reduce((sum: number, bytes) => sum + (bytes ?? 0), 0);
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

/** Returns the bytes of memory of the machine, or of the container that the peer runs in. */
export function machineMemory(): { readonly total: number; readonly free: number } {
  // Without a limit it is 0, undefined or 2 ** 64, depending on the version of Node.
  const total = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return { total, free: total < totalmem() ? Math.min(freemem(), process.availableMemory()) : freemem() };
}

export function memoryProblem(usedBytes: number, allowedBytes: number): string {
  const [used, most] = [usedBytes, allowedBytes].map((one) => Math.round(one / 1_048_576));
  return `it used ${used} MB of memory, and may use ${most} MB`;
}
