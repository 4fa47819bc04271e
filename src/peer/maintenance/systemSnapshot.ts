import type {
  AppReport,
  CellReport,
  DataReport,
  HealthReport,
  OperationReport,
  StreamReport,
} from '../../management/httpApi/index.ts';

/** The input of the decisions about planned work. */
export interface SystemSnapshot {
  /** Without those that have left the system, or were expelled. */
  readonly peerNames: readonly string[];
  /** As their leaders see them. */
  readonly cells: readonly CellReport[];
  /** Without the stopped ones. */
  readonly apps: readonly AppReport[];
  readonly streams: readonly StreamReport[];
  /** Only the workflows in progress. */
  readonly workflows: readonly OperationReport[];
  readonly health: Pick<HealthReport, 'conditions' | 'survives'>;
  /** `resolved`: the peers whose addresses visitors may still get from DNS. `problem`: why those cannot change. */
  readonly dns?: { readonly resolved: readonly string[]; readonly problem?: string | undefined };
  /** Why no instance may move now. */
  readonly restraint: string | undefined;
  /** Returns the services, as `APP.NAME`, with instances on a peer that no other one can run. */
  unplaceableWithout(peer: string): readonly string[];
}

/** Whether a member of a cell is a peer, or another thread of its process. */
export function isOfProcess(member: string, peer: string): boolean {
  return member === peer || member.startsWith(`${peer}/`);
}

export function dataIn({ apps }: Pick<SystemSnapshot, 'apps'>): readonly DataReport[] {
  return apps.flatMap(({ services }) => services.flatMap(({ data }) => data ?? []));
}

export function nameOfData({ kind, app, service }: DataReport): string {
  return `the ${kind} ${app}.${service}`;
}

/** The copy of a folder that no instance uses is `stopped` when it has everything. So is that of a sleeping database. */
export function isCurrent({ kind, isAsleep }: DataReport, { state }: DataReport['copies'][number]): boolean {
  return state === 'following' || ((kind === 'folder' || isAsleep === true) && state === 'stopped');
}
