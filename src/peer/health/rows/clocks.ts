import { clockSkewMsMax } from '../../../foundation/base/index.ts';
import { clockOffsetMsMax, minuteMs } from '../limits.ts';
import type { MachineState } from '../observation.ts';
import { type Row, row } from '../row.ts';
import { listed, seconds, spanOf } from '../words.ts';

export const clockRows: readonly Row[] = [
  row({
    id: 'clock/PEER',
    severity: 'warning',
    alert: { name: 'ClockWrong', afterMs: 0 },
    when: `the clock of a peer differs by more than ${seconds(clockOffsetMsMax)} from those of at least half of the peers`,
    nextStep: 'Set the clock that is wrong, and check `timedatectl` on that machine.',
    source: 'machine',
    *find(machine) {
      const differing = differingClocks(machine);
      if (differing.length === 0) return;

      const { aheadMs } = differing[Math.floor(differing.length / 2)]!;
      const difference = `${spanOf(Math.abs(aheadMs))} ${aheadMs > 0 ? 'behind' : 'ahead of'}`;
      const others = listed(differing.map(({ peer }) => peer).sort());
      yield { name: machine.peer, cause: `The clock of peer ${machine.peer} is ${difference} that of ${others}` };
    },
  }),
  row({
    id: 'store-time/PEER',
    severity: 'warning',
    alert: { name: 'StoreTimeAhead', afterMs: minuteMs },
    when: `the time of the store is more than ${seconds(clockSkewMsMax)} ahead, because [most clocks were](peers.md#clocks)`,
    nextStep: 'Check the clock. If it is right and the lead is long, restore a backup into a new system.',
    source: 'machine',
    *find(machine) {
      const { peer, logAheadMs } = machine;
      if (logAheadMs <= clockSkewMsMax || differingClocks(machine).length > 0) return;

      const effect = 'so keys with an absolute expiry time expire that much too early';
      yield {
        name: peer,
        cause: `The time of the store is ${spanOf(logAheadMs)} ahead of the clock of peer ${peer}, ${effect}`,
      };
    },
  }),
];

/** Returns the clocks that differ from that of this machine, by their offsets. None if most clocks agree with it. */
function differingClocks({ clocks }: MachineState): MachineState['clocks'] {
  const differing = clocks.filter(({ aheadMs }) => Math.abs(aheadMs) > clockOffsetMsMax);
  const agreeing = 1 + clocks.length - differing.length;

  return differing.length < agreeing ? [] : differing.sort((a, b) => a.aheadMs - b.aheadMs);
}
