import { sumOf } from '../intervals.ts';
import {
  minuteMs,
  processorIntervals,
  runnablePerCoreMax,
  runnerSilentMs,
  secondMs,
  waitPerRunMax,
  waitShareMax,
} from '../limits.ts';
import type { MachineState } from '../observation.ts';
import { type Row, row } from '../row.ts';
import { counted, percent, seconds } from '../words.ts';

export const machineRows: readonly Row[] = [
  row({
    id: 'overload/PEER',
    severity: 'warning',
    alert: { name: 'MachineOverloaded', afterMs: 5 * minuteMs },
    when: `a machine has more than ${runnablePerCoreMax} runnable threads for each core, or its peer waits for a core ${percent(waitShareMax)} of the time`,
    nextStep: 'Find the busy programs with `top` on that machine, or give it more cores.',
    source: 'machine',
    *find(machine) {
      const { peer } = machine;
      const sign = signOfOverload(machine);
      if (sign !== undefined) yield { name: peer, cause: `The machine of peer ${peer} is overloaded: ${sign}` };
    },
  }),
  row({
    id: 'busy/PEER',
    severity: 'info',
    when: 'the processor time of a peer is above `goals.cpu`',
    nextStep: 'Add a peer if it lasts.',
    source: 'peers',
    *find(peers, { settings: { loadMax } }) {
      for (const { name, report } of peers) {
        if (report?.cpu === undefined || report.cpu <= loadMax) continue;
        yield {
          name,
          cause: `Peer ${name} is busy: it uses ${percent(report.cpu)} of a core, and the goal is ${percent(loadMax)}`,
        };
      }
    },
  }),
  row({
    id: 'surge/PEER',
    severity: 'info',
    when: 'a peer gets [several times its usual traffic](console.md#limits)',
    nextStep: 'Watch the latency.',
    source: 'machine',
    *find({ peer, surges }) {
      const texts = surges.map(({ app, perSecond, usualPerSecond }) => {
        const rate = Math.round(perSecond);
        const traffic =
          app === '' ? `peer ${peer} gets ${rate} commands` : `${app} on peer ${peer} gets ${rate} requests`;
        return `${traffic} per second, up from ${Math.round(usualPerSecond)}`;
      });
      if (texts.length > 0) yield { name: peer, cause: `A flash crowd: ${texts.join('; ')}` };
    },
  }),
  row({
    id: 'runner/PEER',
    severity: 'critical',
    alert: { name: 'RunnerHanging', afterMs: 10 * secondMs },
    when: `the process that serves applications on a peer has been silent for ${seconds(runnerSilentMs)}`,
    nextStep: 'Check the disks and the load of that machine, and restart the peer.',
    source: 'machine',
    *find({ peer, runner }) {
      if (runner === undefined || runner.silentMs < runnerSilentMs) return;
      yield {
        name: peer,
        cause: `The process that serves applications on peer ${peer} has not responded for ${seconds(runner.silentMs)}`,
      };
    },
  }),
  row({
    id: 'ingress/PEER',
    severity: 'warning',
    alert: { name: 'IngressClosed', afterMs: 20 * secondMs },
    when: 'a peer cannot open its port for applications',
    nextStep: 'Restart the peer when it can have the port.',
    source: 'machine',
    *find({ peer, runner }) {
      if (runner?.problem)
        yield { name: peer, cause: `Peer ${peer} accepts no requests for applications: ${runner.problem}` };
    },
  }),
  row({
    id: 'unit/PEER',
    severity: 'warning',
    alert: { name: 'UnitOutdated', afterMs: 30 * minuteMs },
    when: 'the systemd unit of a peer has a low limit for threads, as those of earlier versions have',
    nextStep:
      'Run `selfman service --install` on that machine again, with the same options, and restart the unit. Remove a `TasksMax` of your own: `systemctl cat` shows it.',
    source: 'machine',
    *find({ peer, unitTasksMax }) {
      if (unitTasksMax === undefined) return;
      yield {
        name: peer,
        cause: `The systemd unit of peer ${peer} needs installing again: it allows all applications together only ${unitTasksMax} threads`,
      };
    },
  }),
];

/** The wait also reveals a quota or a container, where the count of threads says nothing. */
function signOfOverload({ intervals, cores }: MachineState): string | undefined {
  const recent = intervals.slice(-processorIntervals);
  if (recent.length < processorIntervals) return undefined;

  const runnable = Math.min(...recent.map((interval) => interval.runnable));
  if (runnable > runnablePerCoreMax * cores) return `${runnable} threads compete for ${counted(cores, 'core')}`;

  const waitMs = sumOf(recent, 'waitMs');
  const waitShare = Math.min(1, waitMs / sumOf(recent, 'ms'));
  const isStarved = waitShare > waitShareMax && waitMs > waitPerRunMax * sumOf(recent, 'cpuMs');
  return isStarved ? `the peer waits for a core ${percent(waitShare)} of the time` : undefined;
}
