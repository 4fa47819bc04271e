import { assert } from '../../../foundation/base/index.ts';
import type { Database, DatabaseState } from '../../hosting/index.ts';
import type { PostgresHome } from './postgresHome.ts';
import type { PostgresServer } from './postgresServer.ts';
import type { PrimaryControl } from './primaryControl.ts';

/** A server, and the files on which it runs. */
export interface ServerRun {
  readonly home: PostgresHome;
  readonly server: PostgresServer;
  readonly lineage: string;
}

/** The states of a copy of a database. docs/internals/data-tier.md has their diagram. */
export type Phase =
  /** No server runs. `stopped`: none should. `copying`: its files are being made. `failed`: it waits for a retry. */
  | { readonly kind: 'starting' | 'stopped' | 'copying' | 'failed'; readonly run?: undefined }
  /** `timeline`: the one that it receives; undefined while it is not connected to a primary. */
  | { readonly kind: 'standby'; readonly run: ServerRun; readonly timeline: number | undefined }
  | { readonly kind: 'promoting'; readonly run: ServerRun; readonly term: number }
  | { readonly kind: 'primary'; readonly run: ServerRun; readonly term: number; readonly control: PrimaryControl };

export type PhaseOf<Kind extends Phase['kind']> = Extract<Phase, { readonly kind: Kind }>;

const withoutServer = ['stopped', 'copying', 'failed', 'standby', 'primary'] as const;

/** A server that was asked to lead never follows again. It ends first, which leads to `starting`. */
const successors: Readonly<Record<Phase['kind'], readonly Phase['kind'][]>> = {
  starting: withoutServer,
  stopped: withoutServer,
  failed: withoutServer,
  copying: ['starting', ...withoutServer],
  standby: ['standby', 'promoting', 'starting'],
  promoting: ['primary', 'starting'],
  primary: ['starting'],
};

export function assertTransition(from: Phase, to: Phase): void {
  assert(successors[from.kind].includes(to.kind), () => `PG-1: a copy cannot go from ${from.kind} to ${to.kind}`);
}

/** Whether the server was promoted, or is being promoted, in a term that has ended. */
export function isDeposed(phase: Phase, { term }: Database): boolean {
  return (phase.kind === 'promoting' || phase.kind === 'primary') && phase.term !== term;
}

/** The report of a peer without a copy. */
export const noCopy: DatabaseState = {
  lineage: '',
  term: 0,
  role: 'stopped',
  timeline: 0,
  standbys: [],
  confirmed: 0,
  isOpen: false,
  isFull: false,
  problem: '',
  figures: { bytes: 0, lag: {} },
};

/** Returns the report for other peers. A server has a role there only while it responds, and fits the record. */
export function reportOf(phase: Phase, record: Database): DatabaseState {
  if (phase.run === undefined) return { ...noCopy, role: phase.kind };

  const isUp = phase.run.lineage === record.lineage && phase.run.server.isResponding && !isDeposed(phase, record);
  if (isUp && phase.kind === 'primary')
    return { ...noCopy, role: 'primary', ...phase.control.state, ...phase.control.installer.state };
  if (isUp && phase.kind === 'standby')
    return { ...noCopy, role: 'standby', timeline: phase.timeline ?? noCopy.timeline };
  return { ...noCopy, role: 'starting' };
}
