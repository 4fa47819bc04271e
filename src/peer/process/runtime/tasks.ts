import { type Assignment, dataNameOf } from '../../../apps/hosting/index.ts';
import type { CommandTask, PlacedTask } from '../../../apps/runner/index.ts';

/** The parts of a task that only its peer knows. */
export type LocalValues = Pick<CommandTask, 'archive' | 'buildSecrets' | 'secrets' | 'stores'>;

/** Returns the task for an assignment. Its type shows only the fields that have a meaning for its kind. */
export function taskOf(assignment: Assignment, local: LocalValues): PlacedTask {
  switch (assignment.kind) {
    case 'program':
      return { ...assignment, ...local, kind: 'instance', storage: storageOf(assignment) };
    case 'files':
      return { ...assignment, kind: 'site', archive: local.archive, buildSecrets: local.buildSecrets };
    case 'run':
      return commandTaskOf(assignment, local);
  }
}

export function commandTaskOf(assignment: Assignment, local: LocalValues): CommandTask {
  return { ...assignment, ...local, kind: 'command', storage: storageOf(assignment) };
}

function storageOf({ app, service, keeper = service, keep, keepList }: Assignment): CommandTask['storage'] {
  return keep === undefined ? undefined : { name: dataNameOf(app, keeper), keep, keepList };
}
