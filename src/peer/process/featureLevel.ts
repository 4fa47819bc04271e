import { levelMsMax } from './limits.ts';
import type { Root } from './root.ts';
import { poll } from './timeLimit.ts';

/** Whether the system has a feature level. It waits, because a new system reaches it a moment after its start. */
export async function reachesLevel(root: Pick<Root, 'state'>, level: number): Promise<boolean> {
  return (await poll(async () => (await root.state()).versions.level >= level || undefined, levelMsMax)) ?? false;
}
