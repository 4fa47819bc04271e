import { unplaceableWithout } from '../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../foundation/base/index.ts';
import type { SystemSnapshot } from '../../peer/maintenance/index.ts';
import { unreachable } from '../../peer/process/core/recordStore.ts';
import type { HostedApps } from '../../peer/process/hosting/index.ts';
import type { LongOperations } from '../../peer/process/longOperations/index.ts';

const health = { conditions: [], survives: { failures: 1, forwarders: [] } };

/** Reads the part of `observeSystem` that the world has. Cells, streams and DNS never hold up a drain here. */
export async function observeHosting(
  apps: HostedApps,
  operations: LongOperations,
): Promise<Result<SystemSnapshot, string>> {
  const [reports, placed, workflows] = await Promise.all([apps.list(), apps.placements(), operations.listWorkflows()]);
  if (!reports.ok || placed === undefined || !workflows.ok) return failure(unreachable);

  return success({
    apps: reports.value.filter(({ isStopped }) => !isStopped),
    workflows: workflows.value,
    cells: [],
    streams: [],
    health,
    restraint: undefined,
    unplaceableWithout: (name) => unplaceableWithout(name, placed.apps, placed.hosts),
  });
}
