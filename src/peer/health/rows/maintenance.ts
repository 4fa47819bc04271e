import { activityOf } from '../../../management/httpApi/index.ts';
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
  row({
    id: 'maintenance/NAME',
    severity: 'info',
    when: 'a machine is [being patched](../operate/patches.md). Meanwhile new warnings cause no alert, unless they are about another peer',
    nextStep: 'See `selfman machine list`.',
    source: 'machine',
    *find({ maintenance }) {
      if (maintenance === undefined || maintenance.stall !== undefined || maintenance.turn.phase === 'failed') return;

      const { turn } = maintenance;
      yield { name: turn.peer, cause: `The machine of ${turn.peer} is being maintained, and ${activityOf(turn)}` };
    },
  }),
  row({
    id: 'downtime',
    severity: 'info',
    when: 'that maintenance may interrupt applications. Meanwhile critical conditions cause no alert either',
    nextStep: 'See `selfman machine list`.',
    source: 'machine',
    *find({ maintenance }) {
      const { turn, stall } = maintenance ?? {};
      if (turn?.allowsDowntime && turn.phase !== 'failed' && stall === undefined)
        yield { cause: `Applications may be down during the maintenance of ${turn.peer}` };
    },
  }),
  row({
    id: 'maintenance-stopped/NAME',
    severity: 'warning',
    alert: { name: 'MaintenanceStopped', afterMs: 10 * secondMs },
    when: 'a machine has failed in its maintenance, or a step takes longer than `maintenance.timeout`',
    nextStep:
      'Remove that cause. After a failure, run `selfman machine update`. Replace a machine that never returns with `selfman machine replace`.',
    source: 'machine',
    *find({ maintenance }) {
      if (maintenance === undefined) return;

      const { turn, stall } = maintenance;
      const reason = turn.phase === 'failed' ? `${turn.peer} has failed: ${turn.obstacle}` : stall;
      if (reason !== undefined) yield { name: turn.peer, cause: `No further machine is patched, because ${reason}` };
    },
  }),
  row({
    id: 'self-test/PEER',
    severity: 'warning',
    alert: { name: 'SelfTestFailed', afterMs: minuteMs },
    when: 'a machine has failed a part of its [self-test](../operate/machines.md#check-the-machines), and so gets no such work',
    nextStep: '`selfman machine check PEER` names the remedy, and tests again.',
    source: 'machine',
    *find({ peer, selfTestFailures }) {
      const [first] = selfTestFailures ?? [];
      const kinds = selfTestFailures?.map(({ kind }) => `"${kind}"`).join(', ');
      if (first !== undefined)
        yield { name: peer, cause: `Peer ${peer} does not pass the self-test ${kinds}. ${first.problem}` };
    },
  }),
];
