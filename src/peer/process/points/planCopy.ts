/** Restores the data of a plan into another application. */
import { dataNameOf, partsOfDataName } from '../../../apps/hosting/index.ts';
import { type DataAdmin, type PartRestore, restorePart } from '../data/index.ts';
import { FenceLost, StoreRestore, type StoreRestoreInput, type StoreRestoreParts } from '../storeRestore/index.ts';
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

    if (part.kind === 'store')
      await copyStore(parts, { from, to: name, atMs: part.atMs, version: part.version, prefersLocal: true }, context);
    else await restorePart(parts.data, { kind: part.kind, name, from, ...momentOf(part) }, context);
  }
}

/** It begins again after the loss of its fence. That fails for a former owner, before it writes a key. */
async function copyStore(
  parts: PlanCopyParts,
  input: StoreRestoreInput,
  context: RunContext<unknown, object>,
): Promise<void> {
  const state = { mark: await parts.backups.mark() };
  const restore = new StoreRestore(parts);

  for (;;)
    try {
      await restore.replace({ ...context, input, state, save: () => context.save({}) });
      return await context.say(`${input.to} is restored.`);
    } catch (error) {
      if (!(error instanceof FenceLost)) throw error;

      await context.save({});
    }
}

export function momentOf(part: PlannedPart): Pick<PartRestore, 'atMs' | 'point' | 'snapshot'> {
  if (part.kind === 'folder') return { point: part.point, snapshot: part.snapshot };

  return { atMs: part.atMs, point: part.kind === 'database' ? part.point : undefined };
}
