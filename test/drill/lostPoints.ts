import type { PointReport } from '../../src/management/httpApi/index.ts';
import type { System } from './system.ts';
import { tell } from './timeline.ts';

/** Takes the next step of the condition `restore-point-lost`, if a peer has it. That lasts until an operator acts. */
export async function deleteLostPoints({ history, members }: System): Promise<void> {
  const machine = members[0]!;
  const ids = history.statuses.findLast(({ peer }) => peer === machine.name)?.ids ?? [];
  if (!ids.some((id) => id.startsWith('restore-point-lost/'))) return;

  const points: readonly PointReport[] = JSON.parse(await machine.selfman('points --json'));
  for (const { app, name, title } of points.filter(({ lost }) => lost.length > 0)) {
    await machine.selfman(`points delete ${app} ${name}`);
    tell('action', `the lost point ${name} of ${app} is deleted: ${title}`);
  }
}
