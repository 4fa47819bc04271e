/** Loads the program of a peer from the few files that the build bundles, not from hundreds (docs/decisions/0068). */
export function peerProgram(): Promise<typeof import('./start.ts')> {
  return import(new URL('../../program/start.js', import.meta.url).href);
}
