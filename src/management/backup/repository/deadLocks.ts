import { hostname } from 'node:os';
import { attempt } from '../../../foundation/base/index.ts';
import { deadLockMs } from './limits.ts';
import { isRunning, type UnfinishedRuns } from './unfinishedRuns.ts';

/** Runs restic on the repository without a lock, and returns its output. */
type Restic = (words: readonly string[]) => Promise<string>;

/** When this process first saw each lock, on the monotonic clock: by the address, and by the id of the lock. */
const firstSeen = new Map<string, ReadonlyMap<string, number>>();

/**
 * Removes the locks of a repository if all of them are dead (BACKUP-10). restic cannot remove a single one, and judges
 * them by host names and wall clocks. A running program replaces its lock by one with another id every few minutes.
 */
export async function removeDeadLocks(
  restic: Restic,
  address: string,
  runs: UnfinishedRuns | undefined,
  monotonicMs: number,
): Promise<void> {
  const ended = runs?.ended() ?? [];
  const ids = await listLocks(restic);
  const before = firstSeen.get(address);
  const seen = new Map(ids.map((id) => [id, before?.get(id) ?? monotonicMs]));
  firstSeen.set(address, seen);

  // An old note could match the lock of another machine by chance.
  if (ids.length === 0) {
    for (const pid of ended) runs?.remove(pid);
    return;
  }

  const recent = ids.filter((id) => monotonicMs - seen.get(id)! < deadLockMs);
  for (const id of recent) if (!(await isLeftBy(ended, id, restic))) return;

  // After a reboot another process may have the id of a run. restic would send it SIGHUP, and keep the lock.
  if (!ended.some(isRunning)) {
    // This form spares most locks that were taken since the listing, and a dead one with a date in the future.
    await restic(['unlock']);
    if (recent.length > 0) return;
  }

  const left = await listLocks(restic);
  if (left.length > 0 && left.every((id) => seen.has(id))) await restic(['unlock', '--remove-all']);
}

async function listLocks(restic: Restic): Promise<readonly string[]> {
  return (await restic(['list', 'locks'])).match(/^[0-9a-f]{64}$/gm) ?? [];
}

async function isLeftBy(pids: readonly number[], id: string, restic: Restic): Promise<boolean> {
  if (pids.length === 0) return false;

  // A lock that has vanished meanwhile had a running owner.
  const text = await restic(['cat', 'lock', id]).catch(() => '');
  const lock: { readonly hostname: string; readonly pid: number } | undefined = attempt(() => JSON.parse(text));
  return lock?.hostname === hostname() && pids.includes(lock.pid);
}
