import { clockOffsetMsMax } from './limits.ts';
import type { MachineState } from './observation.ts';

/**
 * Returns the time on which most clocks agree, or the own time if there is none. So a peer with a wrong clock does not
 * call backups overdue or certificates expired.
 */
export function agreedTime(ownMs: number, clocks: MachineState['clocks']): number {
  const offsets = [0, ...clocks.map(({ aheadMs }) => aheadMs)];
  const hasMajority = (offset: number): boolean =>
    2 * offsets.filter((other) => Math.abs(other - offset) <= clockOffsetMsMax).length > offsets.length;

  return ownMs + (offsets.find(hasMajority) ?? 0);
}
