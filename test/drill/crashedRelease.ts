import type { AppReport } from '../../src/management/httpApi/index.ts';
import type { System } from './system.ts';
import { tell } from './timeline.ts';

/**
 * Takes the next step of the condition `regression`, if a program has crashed in the first minutes of its release. That
 * condition would otherwise last longer than a recovery may take.
 */
export async function replaceCrashedRelease(system: System): Promise<void> {
  const machine = system.members[0]!;
  const apps: readonly AppReport[] = JSON.parse(await machine.selfman('apps --json'));
  const { regression, rollout } = apps.find(({ name }) => name === 'shop')!;
  if (regression === undefined || rollout?.crash === undefined) return;

  await system.deploy(machine);
  tell('action', `the crashed release is replaced: ${rollout.crash}`);
}
