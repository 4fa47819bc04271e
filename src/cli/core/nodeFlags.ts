import { availableParallelism } from 'node:os';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { growYoungHeapUnderLoad, RecentLoad } from '../../foundation/network/index.ts';

/**
 * Options of Node for peers. `bin/selfman.js` uses the same. Waiting calls survive many collections of a small young
 * generation and are copied each time. An overloaded store has a fifth more throughput with a larger one, and an idle
 * peer uses no more memory.
 */
export const nodeFlags: readonly string[] = ['--max-semi-space-size=64'];

/**
 * Makes Node compile functions at their first call instead of interpreting them first. A peer that takes over from
 * another runs code for the first time, and its slowest replies come a fifth sooner. Call it after the start: compiling
 * the code that runs only once would take 12 MB.
 */
export function compileAtFirstCall(): void {
  setFlagsFromString('--always-sparkplug');
}

/** V8 has this many helper threads, whatever the machine. */
const helperThreads = 4;

/** Collects the young generation in one thread on a small machine, where the helpers only wait for each other. */
export function collectYoungAlone(): void {
  if (availableParallelism() < helperThreads) setFlagsFromString('--no-parallel-scavenge');
}

const smallHeapBytes = 64 * 1024 * 1024;

/**
 * Lets a small heap grow to four times its size between full collections while the process is busy. V8 counts
 * short-lived buffers towards that limit, and would otherwise collect the whole heap of a busy peer twice a second. An
 * idle peer and a larger heap keep V8's own rule.
 */
export function growHeapUnderLoad(countCommands: () => Promise<number>): void {
  let wasGenerous = false;

  const onCheck = (isBusy: boolean): void => {
    const oldSpace = getHeapSpaceStatistics().find((space) => space.space_name === 'old_space');
    const isGenerous = isBusy && oldSpace !== undefined && oldSpace.space_used_size < smallHeapBytes;
    if (isGenerous !== wasGenerous) setFlagsFromString(`--heap-growing-percent=${isGenerous ? 300 : 0}`);
    wasGenerous = isGenerous;
  };

  growYoungHeapUnderLoad(onCheck, new RecentLoad(countCommands));
}

/** Keeps the young generation as it is. The start of a peer is busy, but over before a larger one would pay. */
export function holdYoungHeap(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
}

/** Gives the memory of a stopped peer back to the machine. It blocks for a moment. */
export async function releaseHeap(): Promise<void> {
  if (!process.features.inspector) return;

  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connect();
  await session.post('HeapProfiler.collectGarbage');

  // Within the reply, the end of the session would wait for itself.
  setImmediate(() => session.disconnect());
}
