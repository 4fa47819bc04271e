import { minuteMs, secondMs } from '../limits.ts';
import { type Row, row } from '../row.ts';

export const maintenanceRows: readonly Row[] = [
  row({
    id: 'operation/NAME',
    severity: 'critical',
    alert: { name: 'OperationStuck', afterMs: 20 * secondMs },
    when: 'a step of an operation fails past its point of no return, and is repeated',
    nextStep: 'Remove the cause. `selfman operations cancel NAME --abandon` gives up, and leaves its data incomplete.',
    source: 'workflows',
    *find(workflows) {
      for (const { id, title, problem } of workflows)
        if (problem !== undefined) yield { name: id, cause: `T${title.slice(1)} cannot finish: ${problem}` };
    },
  }),
  row({
    id: 'drained/PEER',
    severity: 'info',
    when: 'a peer is [drained](../operate/maintain.md#drain-a-peer), or hands over its work',
    nextStep: 'Its next start ends that, and so does `selfman drain PEER --undo`.',
    source: 'machine',
    *find({ peer, isDrained }) {
      if (isDrained) yield { name: peer, cause: `Peer ${peer} accepts no work because of a drain` };
    },
  }),
  row({
    id: 'upgrade',
    severity: 'info',
    when: 'an [upgrade](../operate/maintain.md#upgrade) is under way',
    nextStep: 'See `selfman upgrade`.',
    source: 'machine',
    *find({ upgrade }) {
      if (upgrade?.phase === 'running') yield { cause: `The peers are being upgraded to ${upgrade.version}` };
    },
  }),
  row({
    id: 'upgrade-reverting',
    severity: 'warning',
    alert: { name: 'UpgradeReverting', afterMs: 5 * minuteMs },
    when: 'an upgrade has failed, and some peers have not returned to the old version yet',
    nextStep: 'See `selfman upgrade`.',
    source: 'machine',
    *find({ upgrade }) {
      if (upgrade?.phase === 'reverting')
        yield { cause: `The upgrade to ${upgrade.version} is being reverted, because ${upgrade.reason}` };
    },
  }),
];
