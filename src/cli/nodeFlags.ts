import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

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

const smallHeapBytes = 64 * 1024 * 1024;
const heapCheckMs = 5_000;

/**
 * Lets a small heap grow to four times its size between full collections. V8 counts short-lived buffers towards that
 * limit, and would otherwise collect the whole heap of a busy peer twice a second. A larger heap keeps V8's own rule.
 */
export function collectSmallHeapRarely(): void {
  let wasSmall = false;
  const check = (): void => {
    const oldSpace = getHeapSpaceStatistics().find((space) => space.space_name === 'old_space');
    const isSmall = oldSpace !== undefined && oldSpace.space_used_size < smallHeapBytes;
    if (isSmall !== wasSmall) setFlagsFromString(`--heap-growing-percent=${isSmall ? 300 : 0}`);
    wasSmall = isSmall;
  };
  check();
  setInterval(check, heapCheckMs).unref();
}
