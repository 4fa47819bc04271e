import { expect, test } from 'vitest';
import { Random } from '../../src/foundation/base/index.ts';
import { requestFor } from '../../src/peer/maintenance/index.ts';
import { MaintainedMachines, type ModelMachine, type ModelOptions } from './maintainedMachines.ts';
import { dayMs, hourMs, minuteMs, SteppingClock } from './steppingClock.ts';

const lengthMs = 730 * dayMs;
/** Between windows, and while no machine has a turn. */
const idleStepMs = 30 * minuteMs;
const busyStepMs = minuteMs;

/** Runs two years with patches, bad ones among them, faults and clock steps, and checks the invariants at each step. */
function simulate(seed: number, options: ModelOptions) {
  const clock = SteppingClock.random(seed, [...options.names], lengthMs, 20 * dayMs);
  const random = new Random(seed);
  const system = new MaintainedMachines(clock, seed, options);
  const { machines, patches, window } = system;
  const counts = { taken: 0, reported: 0, stopped: 0, interrupted: 0 };
  /** By machine: for each patch, the whole windows that have passed since it came, with the machine up and on time. */
  const waited = new Map(machines.map((machine) => [machine, [] as number[]]));
  let present = new Map<ModelMachine, number>();
  let wasOpen = false;
  let repairAtMs = Number.POSITIVE_INFINITY;

  system.onTaken = (machine) => {
    counts.taken++;
    const others = machines.filter((other) => other !== machine);
    expect(
      others.filter(({ isUp, memory }) => !isUp || memory.isDrained),
      'MAINT-1 and MAINT-3',
    ).toEqual([]);
    expect(
      others.filter((other) => system.isHarmed(other)),
      'MAINT-2 and MAINT-4',
    ).toEqual([]);
  };
  system.onBegin = (machine, before) => {
    const isRequested = requestFor(before, machine.name) !== undefined;

    expect(before.turn, 'MAINT-1').toBeUndefined();
    expect(isRequested || window.isOpenAt(system.timeAt(machine)), 'the window').toBe(true);
  };

  const injectFaults = (stepMs: number): void => {
    const happens = (everyMs: number): boolean => random.below(everyMs / minuteMs) < stepMs / minuteMs;
    const machine = machines[random.below(machines.length)];
    const { turn } = system.record;

    if (happens(4 * dayMs)) patches.push({ needsReboot: random.below(3) === 0, harm: 'none' });
    if (happens(70 * dayMs)) patches.push({ needsReboot: true, harm: random.below(2) === 0 ? 'containers' : 'boot' });
    if (happens(system.isMirrorDown ? 3 * dayMs : 90 * dayMs)) system.isMirrorDown = !system.isMirrorDown;

    // Faults are far more frequent during a turn, where they matter.
    const everyMs = turn === undefined || turn.phase === 'failed' || stepMs > busyStepMs ? 30 * dayMs : 2 * hourMs;
    if (happens(everyMs)) system.restartPeer(machine);
    if (!happens(everyMs) || !machine.isUp) return;

    counts.interrupted += Number(turn !== undefined);
    system.powerOff(machine, [2 * minuteMs, 20 * minuteMs, 30 * hourMs][random.below(3)]);
  };

  const checkDelays = (isOpen: boolean): void => {
    if (isOpen && !wasOpen) present = new Map(machines.map((machine) => [machine, patches.length]));

    for (const machine of machines) {
      const windows = waited.get(machine)!;
      if (!machine.isUp || system.timeAt(machine) !== clock.trueMs) present.delete(machine);
      if (wasOpen && !isOpen) for (let i = 0; i < (present.get(machine) ?? 0); i++) windows[i] = (windows[i] ?? 0) + 1;

      // A machine that is away, and a wrong clock, have conditions of their own.
      const isLate = (windows[machine.active] ?? 0) >= 2;
      if (!isLate || !machine.isUp || system.timeAt(machine) !== clock.trueMs) continue;

      counts.reported++;
      if (!system.isReported(machine))
        expect.unreachable(`MAINT-5 at ${clock.trueMs}: ${JSON.stringify([machine, system.record])}`);
    }

    wasOpen = isOpen;
  };

  while (clock.elapsedMs < lengthMs) {
    const { turn } = system.record;
    const hasWork = machines.some(({ active }) => active < patches.length);
    const isMoving =
      turn === undefined ? wasOpen && hasWork : clock.elapsedMs - machines[0].memory.progress.atMs < hourMs;
    const stepMs = isMoving ? busyStepMs : idleStepMs - (clock.elapsedMs % idleStepMs);

    clock.run(stepMs, stepMs, () => {
      injectFaults(stepMs);
      system.tick();
      checkDelays(window.isOpenAt(clock.trueMs));
    });

    const isStopped = turn !== undefined && (turn.phase === 'failed' || machines.some((one) => system.isHarmed(one)));
    if (isStopped) repairAtMs = Math.min(repairAtMs, clock.elapsedMs + (1 + random.below(10)) * dayMs);
    if (clock.elapsedMs < repairAtMs) continue;

    counts.stopped++;
    system.repair();
    repairAtMs = Number.POSITIVE_INFINITY;
  }

  return { ...counts, patches: patches.length, active: Math.min(...machines.map(({ active }) => active)) };
}

test.each([
  [1, { names: 'abc', window: '02:00-05:00' }],
  [2, { names: 'abcde', window: 'Sun 02:00-03:00 Europe/Berlin' }],
  [3, { names: 'ab', window: 'Sat,Sun 23:00-02:00 America/New_York', allowsDowntime: true }],
  [4, { names: 'a', window: '02:00-05:00', allowsDowntime: true }],
])('two years of maintenance with seed %i and %j take one machine at a time, and hide no delay', (seed, options) => {
  const outcome = simulate(seed, options);

  expect(outcome.active).toBeGreaterThan(outcome.patches - 25);
  for (const kind of ['taken', 'stopped', 'interrupted']) expect(outcome[kind], kind).toBeGreaterThan(0);
});

test.each(['a', 'ab'])('the system %s is never patched without the permission for downtime, and says so', (names) => {
  const outcome = simulate(5, { names, window: 'Sun 02:00-03:00' });

  expect(outcome).toMatchObject({ taken: 0, active: 0 });
  expect(outcome.reported).toBeGreaterThan(0);
});
