import { sha1Hex } from '../../lua/index.ts';
import type { Identity } from '../commandContext.ts';

export function runIdOf({ name, address, processId }: Identity, startedMs: number): string {
  return sha1Hex(`${name} ${address} ${processId} ${startedMs}`);
}

/** Peers count their clients from numbers far apart. These stay exact in JavaScript and Lua. */
export function firstClientIdOf(runId: string): number {
  return Number.parseInt(runId.slice(0, 11), 16);
}
