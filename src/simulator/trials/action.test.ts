import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { component } from '../../foundation/component/index.ts';
import { type ProgramInit, service } from '../../foundation/world/index.ts';
import { drawFaults } from '../faults/swarm.ts';
import { type Action, anyFault, asks, crash, fault, heal, join, leave, partition, pause, restart } from './action.ts';
import { invariant } from './check.ts';
import { constant } from './distribution.ts';
import { schedule, startAfter, startAt, stochastic } from './process.ts';
import { recordTrial, simulate, type Trial } from './trial.ts';

/** The view that a peer shows: how many peers it was started with, and the incarnation of its disk. */
interface View {
  readonly peers: number;
  readonly incarnation: string;
}

const Silence = service<number, number>('silence');
const mute = component('mute', {
  provides: { service: Silence },
  setup: (_context, { platform, peers, show }: ProgramInit<View>) =>
    show({ peers: peers.length, incarnation: platform.identity.incarnation }),
});

function trialOf(does: Action<number>, times = 1): Trial<number, number, View> {
  const acts = stochastic('acts', { every: constant(100), times, does });
  return { name: 'mute', peers: 3, program: mute, course: schedule([acts], startAfter(acts, 10)), checks: [] };
}

/** Returns the action's steps from the trace: the kind of each line and the first word of its text. */
function stepsOf(does: Action<number>): string[] {
  const { trace } = simulate(trialOf(does), 1, { trace: {}, until: { ms: 110 } });
  const lines = trace.map((line) => line.trim().split(/ +/));
  return lines.filter(([, atMs]) => Number(atMs) > 0).map((words) => words.slice(3, 5).join(' '));
}

test('each action does what it says', () => {
  expect(stepsOf(join())).toContain('start incarnation');
  expect(stepsOf(leave())).toContain('kill after');
  expect(stepsOf(crash())).toContain('crash after');
  expect(stepsOf(pause(constant(700)))).toContain('stall 700');
  expect(stepsOf(partition()).filter((step) => step.startsWith('cut')).length).toBeGreaterThan(3);
  expect(stepsOf(heal())).toContain('heal everywhere');
  expect(stepsOf(fault('slowDisks'))).toContain('fault slowDisks');
});

/** Everything that the peers of a trial ever showed. */
function shownIn(trial: Trial<number, number, View>): View[] {
  const shown = new Set<View>();
  const watch = invariant<View>('watch', (views) => {
    for (const view of views.values()) shown.add(view);
    return true;
  });
  expect(simulate({ ...trial, checks: [watch] }, 1).violations).toEqual([]);
  return [...shown];
}

test('a restart keeps the disk, or loses it', () => {
  const disks = (disk: 'kept' | 'lost'): number =>
    new Set(shownIn(trialOf(restart(disk), 5)).map(({ incarnation }) => incarnation)).size;
  expect(disks('kept')).toBe(3);
  expect(disks('lost')).toBeGreaterThan(3);
});

test('a peer that joins gets the addresses of all peers, and the last peer cannot leave', () => {
  expect(Math.max(...shownIn(trialOf(join(), 2)).map(({ peers }) => peers))).toBe(5);
  expect(simulate(trialOf(leave(), 9), 1).coverage['fault leave']).toBe(2);
});

test('a client without an answer waits for as long as its patience lasts', () => {
  const patient = asks((_random, count): number => count, { clients: 1, patienceMs: 250 });
  const { script } = recordTrial(trialOf(patient, 10), 1);
  expect(script.steps.map(({ atMs }) => atMs)).toEqual([100, 400, 700, 1_000]);
});

test('swarm testing leaves out other kinds of faults in each seed, and draws the rest by weight', () => {
  const weights = { crash: 8, stall: 1, partition: 1 } as const;
  const sets = new Set<string>();
  let crashes = 0;
  let draws = 0;
  for (let seed = 1; seed <= 50; seed++) {
    const random = new Random(seed);
    const draw = drawFaults(weights, random);
    const kinds = new Set(Array.from({ length: 100 }, () => draw(random)));
    sets.add([...kinds].sort().join());
    if (kinds.size < 3) continue;
    for (let i = 0; i < 100; i++, draws++) crashes += Number(draw(random) === 'crash');
  }
  expect(sets.size).toBeGreaterThanOrEqual(6);
  expect(crashes / draws).toBeCloseTo(0.8, 1);
  expect(() => schedule([stochastic('x', { every: constant(1), does: anyFault(weights) })], startAt(5))).not.toThrow();
});
