import {
  type App,
  type AppPlan,
  noUpdates,
  releaseOf,
  withKeptImages,
  withUpdatedTags,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { printLine } from '../runtime/index.ts';
import { type Completion, completePlan } from './planCompletion.ts';

/** UPDATE-5: like `completePlan`, but the services keep what updates have decided, and the client is told. */
export async function completeWithUpdates(
  completion: Completion,
  before: App | undefined,
): Promise<Result<AppPlan, string>> {
  const { app, root, deployment, client } = completion;
  const planned = deployment.plan.services;
  const live = (before && releaseOf(before, before.live)?.services) ?? [];

  const updated = { ...deployment.plan, services: withUpdatedTags(planned, live) };
  const plan = await completePlan({ ...completion, deployment: { ...deployment, plan: updated } });
  if (!plan.ok || live.every(({ container }) => container === undefined)) return plan;

  const record = await root.records.get(systemRecords.updates.at(app));
  if (!record.ok) return failure(unreachable);

  const { services, notes } = withKeptImages(plan.value.services, { planned, live }, record.value ?? noUpdates);
  for (const note of notes) await printLine(client, note);

  return success({ ...plan.value, services });
}
