import type { Condition } from '../../management/httpApi/index.ts';
import type { RowContext, Sources } from './observation.ts';
import { conditionOf, kindOf, type Row } from './row.ts';
import { agingRows } from './rows/aging.ts';
import { appRows } from './rows/apps.ts';
import { backupRows } from './rows/backups.ts';
import { cellRows } from './rows/cells.ts';
import { certificateRows } from './rows/certificates.ts';
import { clockRows } from './rows/clocks.ts';
import { confinementRows } from './rows/confinement.ts';
import { dataRows } from './rows/data.ts';
import { diskRows } from './rows/disks.ts';
import { dnsRows } from './rows/dns.ts';
import { exposureRows } from './rows/exposure.ts';
import { machineRows } from './rows/machines.ts';
import { maintenanceRows } from './rows/maintenance.ts';
import { peerRows } from './rows/peers.ts';
import { repositoryRows } from './rows/repository.ts';
import { sourceRows } from './rows/sources.ts';
import { streamRows } from './rows/streams.ts';
import { tokenRows } from './rows/tokens.ts';
import { updateRows } from './rows/updates.ts';
import { volumeRows } from './rows/volumes.ts';

/** The table of conditions, by its headings in docs/reference/conditions.md. Causes stand before their effects. */
export const rowGroups: Readonly<Record<string, readonly Row[]>> = {
  'Peers and links': peerRows,
  Disks: diskRows,
  Machines: machineRows,
  Clocks: clockRows,
  'Cells and commands': cellRows,
  'Databases and folders': [...dataRows, ...volumeRows],
  Applications: appRows,
  Isolation: confinementRows,
  Exposure: exposureRows,
  Backups: [...backupRows, ...repositoryRows],
  Certificates: certificateRows,
  'Followed branches': sourceRows,
  Tokens: tokenRows,
  DNS: dnsRows,
  Video: streamRows,
  Maintenance: maintenanceRows,
  'Outdated software': [...agingRows, ...updateRows],
};

export const rows: readonly Row[] = Object.values(rowGroups).flat();

const rowsByKind = new Map(rows.map((row) => [kindOf(row), row]));
const severities: readonly Condition['severity'][] = ['critical', 'warning', 'info'];

/** Returns the row of a condition or an alert; undefined if it comes from a newer peer. */
export function rowOf(condition: Pick<Condition, 'id'>): Row | undefined {
  return rowsByKind.get(kindOf(condition));
}

export function isAboutPeer(condition: Pick<Condition, 'id'>): boolean {
  return rowOf(condition)?.id.endsWith('/PEER') ?? false;
}

type GivenSources = { readonly [Name in keyof Sources]?: Sources[Name] | undefined };

export function conditionsOfMachine(machine: Sources['machine']): readonly Condition[] {
  return evaluate({ machine }, undefined);
}

/** Evaluates the rows whose sources are given. */
export function conditionsIn(sources: Omit<GivenSources, 'machine'>, context: RowContext): readonly Condition[] {
  return evaluate(sources, context);
}

function evaluate(sources: GivenSources, context: RowContext | undefined): readonly Condition[] {
  const conditions = rows.flatMap((row) => {
    const value = sources[row.source];
    return value === undefined ? [] : [...row.find(value, context)].map((occurrence) => conditionOf(row, occurrence));
  });

  return sorted(conditions);
}

/** Sorts by severity, and then in the order of the table. Of several with one id, one is kept. */
export function sorted(conditions: readonly Condition[]): readonly Condition[] {
  const unique = new Map(conditions.map((condition) => [condition.id, condition]));
  const rankOf = (condition: Condition): number => {
    const row = rowOf(condition) ?? rows.at(-1)!;
    return severities.indexOf(condition.severity) * rows.length + rows.indexOf(row);
  };

  return [...unique.values()].sort((a, b) => rankOf(a) - rankOf(b) || (a.id < b.id ? -1 : 1));
}
