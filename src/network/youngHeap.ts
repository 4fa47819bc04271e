import { freemem } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { busyCoreShare, heapGrowthRoomBytes, loadCheckMs, tightCgroupBytes } from './limits.ts';

/**
 * Lets the young generation of the heap grow only while the process is busy and memory is free. V8 doubles it whenever enough objects have
 * survived, however long that took, so an idle process would end with the largest one. `onCheck` is called each second.
 */
export function growYoungHeapUnderLoad(onCheck: (isBusy: boolean) => void = () => undefined): void {
  let wasBusy: boolean | undefined;
  let before = process.cpuUsage();

  const follow = (isBusy: boolean): void => {
    if (isBusy !== wasBusy) setFlagsFromString(`--semi-space-growth-factor=${isBusy ? 2 : 1}`);
    wasBusy = isBusy;
    onCheck(isBusy);
  };

  const check = (): void => {
    const { user, system } = process.cpuUsage(before);
    before = process.cpuUsage();
    follow((user + system) / 1_000 > busyCoreShare * loadCheckMs && hasRoomToGrow());
  };

  follow(false);
  setInterval(check, loadCheckMs).unref();
}

/** On a full machine, the growth would make the kernel kill instances. Node counts the caches of a cgroup as used. */
function hasRoomToGrow(): boolean {
  const limitBytes = process.constrainedMemory();
  const isTight = limitBytes > 0 && limitBytes < tightCgroupBytes;

  return (isTight ? process.availableMemory() : freemem()) >= heapGrowthRoomBytes;
}
