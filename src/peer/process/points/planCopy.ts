/** Restores the data of a plan into another application. */
import { dataNameOf, partsOfDataName } from '../../../apps/hosting/index.ts';
import { type DataAdmin, type PartRestore, restorePart } from '../data/index.ts';
import { StoreRestore, type StoreRestoreParts } from '../storeRestore/index.ts';
import type { RunContext } from '../workflows/index.ts';
import type { PlannedPart, RestorePlan } from './restorePlan.ts';

export interface PlanCopyParts extends StoreRestoreParts {
  readonly data: DataAdmin;
}

/** The copy keeps the passwords, and gets the stores too. */
export async function copyPlan(
  parts: PlanCopyParts,
  plan: RestorePlan,
  to: string,
  context: RunContext<unknown, object>,
): Promise<void> {
  for (const part of plan.parts) {
    const from = part.name;
    const name = dataNameOf(to, partsOfDataName(from).service);

    if (part.kind === 'store') {
      const input = { from, to: name, atMs: part.atMs, version: part.version };
      const state = { mark: await parts.backups.mark() };
      await new StoreRestore(parts).replace({ ...context, input, state, save: () => context.save({}) });
      await context.say(`${name} is restored.`);
    } else await restorePart(parts.data, { kind: part.kind, name, from, ...momentOf(part) }, context);
  }
}

export function momentOf(part: PlannedPart): Pick<PartRestore, 'atMs' | 'point' | 'snapshot'> {
  if (part.kind === 'folder') return { point: part.point, snapshot: part.snapshot };

  return { atMs: part.atMs, point: part.kind === 'database' ? part.point : undefined };
}
