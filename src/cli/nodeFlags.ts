import { setFlagsFromString } from 'node:v8';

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
