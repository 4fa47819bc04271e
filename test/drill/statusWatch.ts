import { setTimeout as pause } from 'node:timers/promises';
import type { HealthReport } from '../../src/management/httpApi/index.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { statusEveryMs } from './limits.ts';
import type { System } from './system.ts';
import { tell } from './timeline.ts';

/** Records the conditions that a machine reports while it is a member. */
export async function watchStatus(system: System, machine: Machine, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    if (system.members.includes(machine)) await sample(system, machine);

    await pause(statusEveryMs);
  }
}

async function sample({ hub, history }: System, machine: Machine): Promise<void> {
  const peer = machine.name;
  const previous = history.statuses.findLast((one) => one.peer === peer);

  try {
    const report = await hub.requestPeer<HealthReport>(machine, '/conditions');
    const conditions = report.conditions.filter(({ severity }) => severity !== 'info');
    const ids = conditions.map(({ id }) => id);
    history.statuses.push({ atMs: performance.now(), peer, ids });

    for (const { id, cause } of conditions)
      if (!previous?.ids?.includes(id)) tell('status', `${peer} has ${id}: ${cause}`);
    if (ids.length === 0 && previous?.ids?.length !== 0) tell('status', `${peer} is green`);
  } catch (error) {
    history.statuses.push({ atMs: performance.now(), peer });

    const isNew = previous === undefined || previous.ids !== undefined;
    if (isNew) tell('status', `${peer} has no status: ${(error as Error).message}`);
  }
}
