import {
  type CellGroup,
  type CellReport,
  type Condition,
  findingOf,
  type OverviewPeer,
  type Severity,
  type StatusReport,
} from '../../../management/httpApi/index.ts';
import { isAboutPeer, type ObservedPeer } from '../../health/index.ts';
import { cellGroupsMax } from './limits.ts';

/** Returns the peers that are not hidden, sorted by name. */
export function overviewPeers(
  { peers, cells }: StatusReport,
  running: readonly ObservedPeer[],
  conditions: readonly Condition[],
): OverviewPeer[] {
  const copies = new Map<string, number>();
  const leads = new Map<string, number>();
  for (const { members, leader } of cells) {
    for (const name of members) copies.set(name, (copies.get(name) ?? 0) + 1);
    leads.set(leader, (leads.get(leader) ?? 0) + 1);
  }

  const shown = peers.filter(({ isHidden, isReplaced }) => !isHidden && !isReplaced);
  return shown
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ id, name, status, zone, isExpelled }) => {
      const { load, report } = running.find((peer) => peer.name === name) ?? {};
      const worst = conditions.find((one) => one.subject === name && one.severity !== 'info' && isAboutPeer(one));

      return {
        id,
        name,
        status,
        zone,
        copies: copies.get(name) ?? 0,
        leads: leads.get(name) ?? 0,
        ...(worst && { severity: findingOf(worst).severity }),
        ...(isExpelled && { isExpelled }),
        // An older peer reports only the time in which it is not idle.
        ...(load && { load: { cpu: report?.cpu ?? load.fast, diskUsed: load.diskUsed, syncMs: load.syncMs } }),
      };
    });
}

export function cellGroupsOf(cells: readonly CellReport[]): CellGroup[] {
  const size = Math.ceil(cells.length / cellGroupsMax);
  const groups: CellGroup[] = [];
  for (let i = 0; i < cells.length; i += size) {
    const group = cells.slice(i, i + size);
    const first = (severity: Severity): CellReport | undefined => group.find((one) => severityOf(one) === severity);
    const worst = first('bad') ?? first('warn') ?? group[0]!;
    groups.push({ count: group.length, severity: severityOf(worst), cell: worst.cell, leader: worst.leader });
  }
  return groups;
}

function severityOf({ survivesFailuresNow, isFull, leader, repairs }: CellReport): Severity {
  if (survivesFailuresNow < 0 || isFull) return 'bad';
  return leader === '' || repairs.length > 0 ? 'warn' : 'good';
}
