import { expect, test } from 'vitest';
import { put, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedClient } from '../../../../test/fixtures/store/simulatedClient.ts';
import { Random } from '../../../foundation/base/index.ts';
import { PhaseTracker } from './phaseTracker.ts';

/** `PHASE_SEEDS=200 npx vitest run phaseTracker` is the long run. */
const seeds = Array.from({ length: Number(process.env['PHASE_SEEDS'] ?? 2) }, (_, i) => i + 1);
const get = { kind: 'get', key: 'k' } as const;
/** The phase and the operations that work, by the number of peers that are stopped. */
const levels = ['solid: write read stale', 'solid: write read stale', 'liquid: stale', 'gaseous: '];

function setUp(seed: number) {
  const system = servingSystem(seed);
  const random = new Random(seed);
  const client = simulatedClient(system, random.shuffle(system.hosts.map(({ name }) => name)));
  const tracker = new PhaseTracker({
    after: (delayMs, run) => system.after(delayMs, run),
    ask: (done) => client.calls.askPhase(done),
    isWanted: () => true,
    onChange: () => {},
  });
  tracker.start();
  client.call(put('k', 'v'));
  system.universe.runFor(1_000);
  /** The phase 10 s from now, and the operations that work then. */
  const observe = (): string => {
    system.universe.runFor(10_000);
    const { current } = tracker.state;
    const begun = {
      write: client.begin(put('k', 'v')),
      read: client.begin(get),
      stale: client.begin(get, { maxStalenessMs: Infinity }),
    };
    const working = Object.entries(begun).filter(([, reply]) => reply().kind === 'done');
    return `${current}: ${working.map(([name]) => name).join(' ')}`;
  };
  return { system, random, tracker, observe };
}

test.each(seeds)('peers stop and start one by one, and each level has the same phase both ways (seed %i)', (seed) => {
  const { system, random, observe } = setUp(seed);
  const seen = [observe()];
  for (const host of random.shuffle(system.hosts)) {
    host.crash();
    seen.push(observe());
  }
  for (const host of random.shuffle(system.hosts)) {
    host.start();
    seen.push(observe());
  }
  expect(seen).toEqual([...levels, levels[2], levels[1], levels[0]]);
});

test('a client of a peer that is cut off finds the majority, and is liquid only when there is none', () => {
  const { system, tracker, observe } = setUp(1);
  const { network } = system.universe;
  for (const isolated of system.hosts) {
    network.partition([[isolated], system.hosts.filter((host) => host !== isolated)]);
    system.universe.runFor(5_000);
    expect(observe()).toBe(levels[0]);
    network.heal();
    system.universe.runFor(5_000);
  }
  network.partition(system.hosts.map((host) => [host]));
  expect([observe(), tracker.state.unavailable]).toEqual([levels[2], [{ from: '', to: undefined }]]);
  network.heal();
  expect(observe()).toBe(levels[0]);
});
