import { setTimeout as pause } from 'node:timers/promises';
import { auditAccounts } from './audit.ts';
import { lostWrites } from './checks/lostWrites.ts';
import { unnamedMsMax } from './limits.ts';
import type { System } from './system.ts';
import { clockOf, tell } from './timeline.ts';
import { type WriteWorkload, writeWorkloads } from './workloads.ts';

/** Reads the data of all workloads after the clients have stopped, and describes the losses. */
export async function readBack(system: System): Promise<string[]> {
  await untilDrained(system);

  const losses = writeWorkloads.map((workload) =>
    lossesOf(system, workload).catch((error: Error) => [`${workload.name} cannot be read: ${error.message}`]),
  );

  return (await Promise.all([...losses, auditAccounts(system)])).flat();
}

/** A slow worker may be minutes behind. Its tasks count as lost only when it has delivered none for a minute. */
async function untilDrained({ history, outside }: System): Promise<void> {
  const tasks = history.writes.filter(({ workload }) => workload === 'queue');
  const isDrained = () => tasks.every(({ name }) => outside.deliveredTasks.has(name));

  while (!isDrained() && performance.now() - outside.lastTaskMs < unnamedMsMax) await pause(500);
}

async function lossesOf(system: System, workload: WriteWorkload): Promise<string[]> {
  const { history, hub, members } = system;
  const read = () => hub.requestApp<string[]>(members[0]!, workload.path, undefined, workload.app);
  // Reading all uploads from a busy disk can exceed the time of one request.
  const stored = new Set(workload.stored?.(system) ?? (await read().catch(read)));

  const writes = history.writes.filter((write) => write.workload === workload.name);
  const missing = writes.filter(({ name }) => !stored.has(name));
  const lost = lostWrites(history, workload, stored);
  tell('drill', `${workload.name}: ${writes.length} writes, ${missing.length - lost.length} lost as the manual allows`);
  if (lost.length === 0) return [];

  const examples = lost
    .slice(0, 10)
    .map(({ name, machine, endMs }) => `${name} (${clockOf(endMs)} on ${machine ?? 'some machine'})`);

  return [`${workload.name} lost ${lost.length} acknowledged writes: ${examples.join(', ')}`];
}
