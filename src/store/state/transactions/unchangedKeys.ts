import type { Answer, CommandOf } from '../../command/index.ts';
import type { StateData } from '../stateData.ts';

/**
 * Executes `countUnchanged`. A missing key has no version. It was missing all the time if no item that was written since
 * the read has been removed or has expired (TX-28).
 */
export function countUnchanged(data: StateData, { keys, versions, since }: CommandOf<'countUnchanged'>): Answer {
  const changed = keys.findIndex((key, index) => {
    const item = data.find(key);
    if (item !== undefined && data.isLive(item)) return item.version !== versions[index];

    const wasMissing = versions[index] === 0;
    return !wasMissing || (item?.version ?? data.newestRemoved) > since;
  });

  return { kind: 'integer', value: changed < 0 ? keys.length : changed };
}
