import { writeFile } from 'node:fs/promises';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { overloadEchoMs } from './limits.ts';
import type { System } from './system.ts';
import { tell } from './timeline.ts';

const sampleMs = 5_000;
const idleShareMin = 0.1;
const syncMsMax = 250;

/** Records when the processors or the disk of the host are overloaded. All machines share them with other programs. */
export async function watchHost({ bed, history }: System, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const syncMs = await measureSyncMs(join(bed.folder, 'probe'));
    const idleShare = await measureIdleShare();
    if (idleShare >= idleShareMin && syncMs <= syncMsMax) continue;

    const atMs = performance.now();
    const isNew = history.hostOverloadsMs.every((ms) => atMs - ms > overloadEchoMs);
    history.hostOverloadsMs.push(atMs);

    const figures = `${Math.round(100 * idleShare)} % idle, ${Math.round(syncMs)} ms for a sync`;
    if (isNew)
      tell('host', `is overloaded (${figures}): overload, disk-slow and commands-slow are tolerated while that lasts`);
  }
}

async function measureSyncMs(path: string): Promise<number> {
  const startMs = performance.now();
  await writeFile(path, 'probe', { flush: true });

  return performance.now() - startMs;
}

async function measureIdleShare(): Promise<number> {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);

  const beforeMs = idleMs();
  await pause(sampleMs);

  return (idleMs() - beforeMs) / (sampleMs * cpus().length);
}
