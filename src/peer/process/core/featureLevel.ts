import { hasOlderPeer } from '../../../foundation/membership/index.ts';
import { levelMsMax } from './limits.ts';
import type { Root } from './root.ts';
import { poll } from './timeLimit.ts';

/** Whether the system has a feature level. It waits, because a new system reaches it a moment after its start. */
export async function reachesLevel(root: Pick<Root, 'state'>, level: number): Promise<boolean> {
  const decide = async (): Promise<boolean | undefined> => {
    const { versions, view } = await root.state();
    if (versions.level >= level) return true;

    return hasOlderPeer(level, view?.peers ?? [], versions) ? false : undefined;
  };

  return (await poll(decide, levelMsMax)) ?? false;
}
