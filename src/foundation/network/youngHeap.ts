import { freemem } from 'node:os';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import {
  busyCoreShare,
  heapGrowthRoomBytes,
  idleChecksMin,
  idleCoreShare,
  idleYoungBytesMax,
  loadCheckMs,
  tightCgroupBytes,
} from './limits.ts';
import type { RecentLoad } from './recentLoad.ts';

/**
 * Lets the young generation of the heap grow only while the process is busy and memory is free. V8 doubles it whenever enough objects have
 * survived, however long that took, so an idle process would end with the largest one. `onCheck` is called each second.
 */
export function growYoungHeapUnderLoad(onCheck: (isBusy: boolean) => void = () => undefined, load?: RecentLoad): void {
  let wasBusy: boolean | undefined;
  let before = process.cpuUsage();
  const shrinker = new Shrinker();

  const follow = (isBusy: boolean): void => {
    if (isBusy !== wasBusy) setFlagsFromString(`--semi-space-growth-factor=${isBusy ? 2 : 1}`);
    wasBusy = isBusy;
    onCheck(isBusy);
  };

  const check = (): void => {
    const { user, system } = process.cpuUsage(before);
    before = process.cpuUsage();

    const share = (user + system) / 1_000 / loadCheckMs;
    // A follower under load may need little of a core, and a queue has pauses.
    const wasHeavy = load?.wasHeavy(performance.now()) ?? false;
    const mayGrow = (wasHeavy || share > busyCoreShare) && hasRoomToGrow();

    shrinker.follow(share < idleCoreShare && !mayGrow);
    follow(mayGrow);
  };

  follow(false);
  setInterval(check, loadCheckMs).unref();
}

/**
 * V8 returns a grown young generation only after minutes, because heartbeats keep allocating. This makes it do so soon.
 * V8 then drops most optimized code too, which costs the next burst seconds.
 */
class Shrinker {
  #idleChecks = 0;
  #isShrinking = false;

  follow(isIdle: boolean): void {
    this.#idleChecks = isIdle ? this.#idleChecks + 1 : 0;

    const mustShrink = this.#idleChecks >= idleChecksMin && youngBytes() > idleYoungBytesMax;
    if (mustShrink !== this.#isShrinking) setFlagsFromString(`--${mustShrink ? '' : 'no-'}optimize-for-size`);
    this.#isShrinking = mustShrink;
  }
}

function youngBytes(): number {
  return getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')?.physical_space_size ?? 0;
}

/** On a full machine, the growth would make the kernel kill instances. Node counts the caches of a cgroup as used. */
function hasRoomToGrow(): boolean {
  const limitBytes = process.constrainedMemory();
  const isTight = limitBytes > 0 && limitBytes < tightCgroupBytes;

  return (isTight ? process.availableMemory() : freemem()) >= heapGrowthRoomBytes;
}
