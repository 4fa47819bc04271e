import type { Distribution } from '../../../management/httpApi/index.ts';
import { dayMs, minuteMs, supportWarningMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { endOfDistribution, endOfNode, endOfPostgres } from '../supportEnds.ts';
import { counted, dayOf, listed } from '../words.ts';

const afterMs = 5 * minuteMs;
const endsSoon = `has less than ${supportWarningMs / dayMs} days of security updates left`;

export const agingRows: readonly Row[] = [
  row({
    id: 'unpatched/PEER',
    severity: 'warning',
    alert: { name: 'MachineUnpatched', afterMs },
    when: 'updates or a reboot have waited for two [windows](../operate/patches.md). While the loop only advises: security updates or a reboot, for a week',
    nextStep: 'Remove that obstacle, or run `selfman machine update`.',
    source: 'machine',
    *find({ peer, aging }) {
      if (aging?.overdue !== undefined)
        yield { name: peer, cause: `The machine of ${peer} is not up to date: ${aging.overdue}` };
    },
  }),
  row({
    id: 'updates/PEER',
    severity: 'info',
    when: 'a machine has security updates to install',
    nextStep: 'See `selfman machine list`.',
    source: 'machine',
    *find({ peer, aging }) {
      const names = aging?.server.securityUpdates ?? [];
      if (names.length > 0)
        yield {
          name: peer,
          cause: `The machine of ${peer} has ${counted(names.length, 'security update')} to install: ${listed(names)}`,
        };
    },
  }),
  row({
    id: 'reboot/PEER',
    severity: 'info',
    when: 'a machine needs a reboot before its updates take effect',
    nextStep: 'See `selfman machine list`.',
    source: 'machine',
    *find({ peer, aging }) {
      const reason = aging?.server.rebootReason;
      if (reason !== undefined) yield { name: peer, cause: `The machine of ${peer} needs a reboot: ${reason}` };
    },
  }),
  row({
    id: 'old-system/PEER',
    severity: 'warning',
    alert: { name: 'DistributionOld', afterMs },
    when: `the Debian or Ubuntu of a machine ${endsSoon}`,
    nextStep: 'Move to a newer release with `selfman machine replace PEER root@HOST`.',
    source: 'machine',
    *find({ peer, aging }) {
      const end = aging && endText(endOfDistribution(aging.server.distribution), aging.nowMs);
      if (end)
        yield { name: peer, cause: `Peer ${peer} runs on ${nameOfDistribution(aging.server.distribution)}, ${end}` };
    },
  }),
  row({
    id: 'old-node/PEER',
    severity: 'warning',
    alert: { name: 'NodeOld', afterMs },
    when: `the Node of a peer ${endsSoon}`,
    nextStep:
      'Change to a newer major version with `selfman machine update --node-checksums FILE`, or by hand if you have installed Node yourself.',
    source: 'machine',
    *find({ peer, aging }) {
      const end = aging && endText(endOfNode(aging.server.nodeVersion), aging.nowMs);
      if (end) yield { name: peer, cause: `Peer ${peer} runs on Node ${aging.server.nodeVersion}, ${end}` };
    },
  }),
  row({
    id: 'old-postgres/NAME',
    severity: 'warning',
    alert: { name: 'PostgresOld', afterMs },
    when: `the PostgreSQL of a database ${endsSoon}`,
    nextStep: 'Name a newer version in its file, and run `selfman deploy --upgrade-postgres`.',
    source: 'machine',
    *find({ aging }) {
      for (const { name, major } of aging?.databases ?? []) {
        const end = endText(endOfPostgres(major), aging!.nowMs);
        if (end) yield { name, cause: `The database ${name} has PostgreSQL ${major}, ${end}` };
      }
    },
  }),
];

export function nameOfDistribution({ id, version, codename }: Distribution): string {
  return `${id.replace(/^./, (first) => first.toUpperCase())} ${version || codename}`.trim();
}

/** Returns undefined while the end is far. */
function endText(day: string | undefined, nowMs: number): string | undefined {
  if (day === undefined || dayOf(nowMs + supportWarningMs) < day) return undefined;

  return `whose security updates ${dayOf(nowMs) > day ? 'have ended' : 'end'} in ${day.slice(0, 7)}`;
}
