import { assert } from '../../../foundation/base/index.ts';
import { byUrgency, type Loop } from '../loop.ts';
import { copiesLoop } from './copies.ts';
import { diskLoop } from './disk.ts';
import { leadLoop } from './lead.ts';
import { loginLoop } from './login.ts';
import { memberLoop } from './member.ts';
import { mergeLoop } from './merge.ts';
import { quarantineLoop } from './quarantine.ts';
import { slowPeerLoop } from './slowPeer.ts';
import { splitLoop } from './split.ts';
import { supervisorLoop } from './supervisor.ts';
import { turnsLoop } from './turns.ts';

/** All loops, the most urgent ones first. */
export const loops: readonly Loop[] = (
  [
    ...[leadLoop, memberLoop, splitLoop, mergeLoop, copiesLoop, diskLoop, slowPeerLoop],
    ...[loginLoop, turnsLoop, supervisorLoop, quarantineLoop],
  ] as unknown as Loop[]
).sort(byUrgency);

/** AUTO-1: two loops may do the same kind of thing only if each names the other. */
export function checkLoops(all: readonly Loop[]): void {
  for (const one of all) {
    for (const other of all) {
      const share = one !== other && one.does === other.does;
      const areDeclared = one.shares.includes(other.name) && other.shares.includes(one.name);
      assert(!share || areDeclared, () => `AUTO-1: ${one.name} and ${other.name} share an actuator without saying so`);
    }
  }
}
