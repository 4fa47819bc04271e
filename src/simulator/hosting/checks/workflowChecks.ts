/** Checks the records of workflows, whatever their kind. */
import { isPreparation, stopsOf } from '../../../apps/hosting/index.ts';
import type { WorkflowRecord } from '../../../peer/process/workflows/index.ts';
import { appNames } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { type WorkflowChange, watchWorkflows } from './recordChanges.ts';

export function checkWorkflows(world: HostingWorld): void {
  /** By the id of a workflow: the owners of the stops that it has added. */
  const addedStops = new Map<string, Set<string>>();
  let stopsBefore = new Map<string, readonly string[]>();

  watchWorkflows(world, (change) => {
    const { before, after, ended } = change;
    const { id, app, kind } = (after ?? before)!;
    const owners = stopOwnersOf(world, app);
    const added = addedStops.get(id) ?? new Set();
    addedStops.set(id, added);

    if (textOf(after) !== textOf(before))
      world.log.note('store', kind, `${id} ${ended ? `${ended.state} ${ended.problem ?? ''}` : textOf(after)}`);
    checkOwner(world, change);

    if (after !== undefined) for (const owner of owners) if (!stopsBefore.get(app)?.includes(owner)) added.add(owner);

    const isUndone = ended !== undefined && ended.state !== 'done' && !ended.isPastReturn;
    if (isUndone && owners.some((owner) => added.has(owner)))
      world.log.violate(`OPS-8: a ${kind} was undone, and has left its application stopped`);
  });

  world.records.watch(() => {
    stopsBefore = new Map(appNames.map((name) => [name, stopOwnersOf(world, name)]));
    for (const name of appNames) checkClaim(world, name);
  });
}

function checkOwner({ log }: HostingWorld, { before, after, ended, write }: WorkflowChange): void {
  if (after !== undefined && ended !== undefined) log.violate('OPS-9: a workflow continues after its end');
  if (before === undefined || (after === undefined && ended?.state !== 'done')) return;

  const { owner } = after ?? before;
  if (owner?.peer !== write.caller.node.name || owner.term < (before.owner?.term ?? 0))
    log.violate('OPS-9: a former owner has written the record of a workflow');
}

function checkClaim(world: HostingWorld, app: string): void {
  const restore = world.database(`${app}.db`)?.restore;
  const isRestoring = restore !== undefined && restore.outcome === undefined && restore.workflow === undefined;
  const count = world.workflows().filter((one) => one.app === app && !one.step.hasNoClaim).length + Number(isRestoring);
  if (count > 1) world.log.violate(`OPS-4: two operations change the data of ${app} at the same time`);

  if (count > 0 && world.runs(app).some((run) => isPreparation(run) && run.state === 'begun'))
    world.log.violate(`OPS-4: a release command of ${app} runs during an operation on its data`);
}

function stopOwnersOf(world: HostingWorld, name: string): readonly string[] {
  const app = world.app(name);

  return app === undefined ? [] : stopsOf(app).map(({ owner }) => owner);
}

function textOf(record: WorkflowRecord | undefined): string {
  return JSON.stringify({ step: record?.step.text, ...record?.owner, problem: record?.problem });
}
