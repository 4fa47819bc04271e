import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../foundation/base/index.ts';
import type { HostingWorld } from './hostingWorld.ts';
import {
  baseUploadMsMax,
  failureShare,
  faultMsMax,
  faultPauseMsMax,
  fullDiskBytes,
  repositoryFailureShare,
  slowKeyShare,
  slowShare,
} from './limits.ts';
import type { Machine } from './machine.ts';

/** Each resolves when the machine is well again. */
const faults: Readonly<Record<string, (machine: Machine, ms: number, random: Random) => Promise<void>>> = {
  async crash(machine, ms) {
    machine.crash();
    await pause(ms);
    machine.start();
  },
  async pause(machine, ms) {
    machine.pause(ms);
    await pause(ms);
  },
  async cut(machine, ms) {
    machine.cut(ms);
    await pause(ms);
  },
  async 'memory shortage'(machine, ms) {
    machine.isShortOfMemory = true;
    await pause(ms);
    machine.isShortOfMemory = false;
  },
  async 'full disk'({ space }, ms, random) {
    space.fill(random.pick(fullDiskBytes));
    await pause(ms);
    space.free();
  },
  async 'hand-over'(machine, ms) {
    await machine.request(async (peer) => peer.setDrained(true));
    await pause(ms);
    await machine.request(async (peer) => peer.setDrained(false));
  },
};

/** Begins faults until `endMs` of the monotonic clock, and resolves when the last one has ended. They may overlap. */
export async function injectFaults(world: HostingWorld, endMs: number): Promise<void> {
  const random = world.random.fork();
  const begun: Promise<void>[] = [];
  setTroubled(world, true);

  for (await pause(random.below(faultPauseMsMax)); performance.now() < endMs;) {
    const [name, inject] = random.pick(Object.entries(faults));
    const victims = random.chance(0.1) ? world.machines : [random.pick(world.machines)];
    const ms = random.below(faultMsMax);

    for (const machine of victims) {
      world.log.note(machine.name, 'fault', `${name} for ${ms} ms`);
      begun.push(inject(machine, ms, random));
    }

    await pause(random.below(faultPauseMsMax));
  }

  setTroubled(world, false);
  await Promise.all(begun);
}

/** Turns on or off the faults that belong to no machine. */
function setTroubled(world: HostingWorld, isOn: boolean): void {
  world.records.slowShare = isOn ? slowShare : 0;
  world.keys.slowShare = isOn ? slowKeyShare : 0;
  world.failureShare = isOn ? failureShare : 0;
  world.backups.uploadMs = isOn ? world.random.below(baseUploadMsMax) : 0;
  world.repository.failureShare = isOn ? repositoryFailureShare : 0;
}
