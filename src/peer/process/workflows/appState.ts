import {
  type AnySet,
  type App,
  type AppPlacements,
  type AppPoints,
  idOfSet,
  isDataSet,
  noPlacements,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { PendingChange } from './pendingChanges.ts';
import { rehearsalNameOf, wholeSystem } from './workflow.ts';
import type { WorkflowRecord } from './workflowRecord.ts';

/** The records that show all operations on one application. */
export interface AppState {
  readonly name: string;
  /** Missing if only data is left of it, or nothing. */
  readonly app: App | undefined;
  readonly placed: AppPlacements;
  readonly sets: readonly AnySet[];
  /** Those with a claim on it. */
  readonly workflows: readonly WorkflowRecord[];
  readonly pending?: readonly PendingChange[] | undefined;
  readonly points?: AppPoints | undefined;
  /** The ids of the points that restores, copies and rehearsals read, also those of other applications. */
  readonly pointsInUse?: readonly string[] | undefined;
  readonly olderRestore?: OlderRestore | undefined;
}

/** The restore of a store that a peer below `levelFor.workflows` runs from its memory. */
interface OlderRestore {
  readonly id: string;
  readonly store: string;
  readonly app: string | undefined;
}

const { apps, data, pendingChanges, placements, storeRestore, workflows } = systemRecords;

export async function readAppState(tx: RecordTransaction, name: string): Promise<AppState> {
  const setsOf = (kind: 'database' | 'folder') => tx.list(data.below(idOfSet(kind, `${name}.`)));
  const [app, placed = noPlacements, databases, folders, all, older, pending, points] = await Promise.all([
    tx.get(apps.at(name)),
    tx.get(placements.at(name)),
    setsOf('database'),
    setsOf('folder'),
    tx.list(workflows),
    tx.get(storeRestore),
    tx.get(pendingChanges.at(name)),
    tx.get(systemRecords.points.at(name)),
  ]);

  return {
    name,
    app,
    placed,
    pending,
    points,
    sets: [...databases.values(), ...folders.values()].filter(isDataSet),
    workflows: [...all.values()].filter((one) => hasClaimOn(name, one)),
    pointsInUse: [...all.values()].flatMap(pointsReadBy),
    olderRestore: older?.app === name ? older : undefined,
  };
}

export function pointsReadBy({ input, state }: WorkflowRecord): readonly string[] {
  type WithPlan = { readonly plan?: { readonly point?: { readonly id: string } } };

  return [input, state].flatMap((one) => (one as WithPlan | undefined)?.plan?.point?.id ?? []);
}

function hasClaimOn(name: string, { id, app, step }: WorkflowRecord): boolean {
  return [app, name].includes(wholeSystem) || (app === name && !step.hasNoClaim) || rehearsalNameOf(id) === name;
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    storeRestore: OlderRestore;
  }
}
