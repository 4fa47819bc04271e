import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

let collect: (() => void) | undefined;

/** The heap of the calling thread, with the strings and buffers that lie outside it. */
export const realHeap = {
  usedBytes(): number {
    const statistics = getHeapStatistics();
    return statistics.used_heap_size + statistics.external_memory;
  },

  collectGarbage(): void {
    collect ??= exposeCollector();
    collect();
  },
};

/** The flag affects only new contexts, so the globals of the program stay as they are. */
function exposeCollector(): () => void {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc');
}
