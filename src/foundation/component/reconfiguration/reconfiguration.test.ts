import { describe, expect, test } from 'vitest';
import { ComponentRig } from '../../../../test/fixtures/rigs/componentRig.ts';
import type { Result } from '../../base/index.ts';
import {
  component,
  type Definition,
  event,
  type Handle,
  port,
  type Reconfigured,
  state,
  type Upgrade,
  upgrade,
} from '../index.ts';

const Flow = port('flow', { requests: { put: event<number>() }, indications: { took: event<number>() } });

/** Passes numbers on, counts them and acknowledges each. Its second version stores the count under another name. */
const StageV1 = component('stage-v1', {
  provides: { before: Flow },
  requires: { after: Flow },
  setup: ({ provides: { before }, requires: { after } }) => {
    let count = 0;
    before.on.put((number) => {
      count++;
      after.emit.put(number);
    });
    after.on.took((number) => before.emit.took(number));
    return state({ dump: () => count, load: (kept) => void (count = kept) });
  },
});

const StageV2 = component('stage-v2', {
  provides: { before: Flow },
  requires: { after: Flow },
  setup: ({ provides: { before }, requires: { after } }) => {
    let passed = { count: 0 };
    before.on.put((number) => {
      passed.count++;
      after.emit.put(number);
    });
    after.on.took((number) => before.emit.took(number));
    return state({ dump: () => ({ ...passed }), load: (kept) => void (passed = { ...kept }) });
  },
});

const Broken = component('broken', {
  provides: { before: Flow },
  requires: { after: Flow },
  setup: ({ provides: { before } }) => {
    before.on.put(() => {});
    throw new Error('it cannot be set up');
  },
});

const Sink = component('sink', {
  provides: { flow: Flow },
  setup: ({ provides: { flow } }, seen: number[]) =>
    flow.on.put((number) => {
      seen.push(number);
      flow.emit.took(number);
    }),
});

type None = Record<never, never>;
type AnyCounter = Handle<None, None, number>;
type AnyVersion = Definition<None, None, void, number>;

/** Four stages in a row before a sink, and the events recorded at both ends. */
function pipeline() {
  const rig = new ComponentRig();
  const seen: number[] = [];
  const took: number[] = [];
  const made = rig.root((context) => {
    const stages = [0, 1, 2, 3].map((i) => context.create(StageV1, undefined, { name: `stage${i}` }));
    for (const [i, stage] of stages.slice(1).entries()) {
      context.connect(stage.provides.before, stages[i]!.requires.after);
    }
    const sink = context.create(Sink, seen);
    const last = context.connect(sink.provides.flow, stages[3]!.requires.after);
    const { on, emit } = context.attach(stages[0]!.provides.before);
    on.took((number) => took.push(number));
    return { stages, sink, last, context, put: emit.put };
  });
  return { ...made, rig, seen, took };
}

describe('a reconfiguration', () => {
  test('is undone completely if one step fails, and the error says why', () => {
    const { rig, stages, put, seen, took, last } = pipeline();
    const outcomes: Result<Reconfigured, string>[] = [];
    put(1);
    rig.system.reconfigure(
      (tx) => {
        tx.replace(stages[0]!, StageV2, { migrate: (count) => ({ count }) });
        tx.disconnect(last);
        tx.replace(stages[1]!, Broken);
      },
      { done: (outcome) => outcomes.push(outcome) },
    );
    put(2);
    rig.system.run();
    expect(outcomes).toEqual([{ ok: false, error: 'it cannot be set up' }]);
    expect([seen, took, last.state]).toEqual([[1, 2], [1, 2], 'open']);
  });

  test('is undone if the check refuses it, and after a dry run, which lists its steps', () => {
    const { rig, stages, sink, last, put, seen } = pipeline();
    const outcomes: Result<Reconfigured, string>[] = [];
    const done = (outcome: Result<Reconfigured, string>): void => void outcomes.push(outcome);
    rig.system.reconfigure((tx) => tx.disconnect(last), { check: () => `${last.state}: the sink hears nobody`, done });
    const move = (tx: Parameters<Parameters<typeof rig.system.reconfigure>[0]>[0]): void => {
      tx.disconnect(last);
      tx.connect(sink.provides.flow, stages[3]!.requires.after);
    };
    rig.system.reconfigure(move, { dryRun: true, done });
    const path = 'root/sink.provides.flow -> root/stage3.requires.after';
    expect(outcomes).toEqual([
      { ok: false, error: 'unplugged: the sink hears nobody' },
      { ok: true, value: { steps: [`disconnect ${path}`, `connect ${path}`], pauseMs: 0 } },
    ]);
    expect(last.state).toBe('open');
    rig.system.reconfigure(move);
    expect(last.state).toBe('gone');
    put(1);
    rig.system.run();
    expect(seen).toEqual([1]);
  });

  test('stops the old component and starts the new one, and references to the old one are stale', () => {
    const rig = new ComponentRig();
    const story: string[] = [];
    const refs: (() => void)[] = [];
    const One = (word: string) =>
      component(word, {
        setup: ({ onStart, onStop, ref }) => {
          const told = ref(() => void story.push(`${word} is told`));
          refs.push(() => told.tell());
          onStart(() => void story.push(`${word} starts`));
          onStop(() => void story.push(`${word} stops`));
        },
      });
    const one = rig.root(({ create }) => create(One('old')));
    rig.system.reconfigure((tx) => tx.replace(one, One('new')));
    for (const tell of refs) tell();
    rig.system.run();
    expect(story).toEqual(['old starts', 'old stops', 'new starts', 'new is told']);
    one.stop();
    rig.system.reconfigure((tx) => tx.replace(one, One('third')));
    expect([story.slice(4), one.state]).toEqual([['new stops'], 'passive']);
  });

  test('converts the state between versions, up and down a chain of upgrades', () => {
    const rig = new ComponentRig();
    const loaded: unknown[] = [];
    const Version = <S>(version: number, first: S, up?: Upgrade<unknown, S>) =>
      component('counter', {
        version,
        ...(up === undefined ? {} : { upgrade: up }),
        setup: () => state<S>({ dump: () => first, load: (kept) => void loaded.push(kept) }),
      });
    const one = Version(1, 7);
    const two = Version(2, 'eight', upgrade(one, String, Number));
    const three = Version(
      3,
      { word: 'nine' },
      upgrade(
        two,
        (word) => ({ word }),
        ({ word }) => word,
      ),
    );
    const four = Version(
      4,
      [1],
      upgrade(three, ({ word }) => [word.length]),
    );
    const handle = rig.root(({ create }) => create(one)) as AnyCounter;
    const refused: string[] = [];
    const done = (outcome: Result<Reconfigured, string>): void => void (outcome.ok || refused.push(outcome.error));
    for (const next of [three, one, four, three])
      rig.system.reconfigure((tx) => tx.replace(handle, next as AnyVersion), { done });
    expect(loaded).toEqual([{ word: '7' }, Number.NaN, [1]]);
    expect(refused).toEqual(['no upgrade leads back from counter 4 to counter 3: give a `migrate`']);
  });

  test('refuses to lose events or to change ports', () => {
    const { rig, stages } = pipeline();
    const outcomes: unknown[] = [];
    const done = (outcome: unknown): void => void outcomes.push(outcome);
    const root = rig.system.create(component('holder', { setup: ({ create }) => void create(Sink, []) }));
    rig.system.reconfigure((tx) => tx.replace(root, component('empty', { setup: () => {} })), { done });
    // @ts-expect-error: the ports differ
    rig.system.reconfigure((tx) => tx.replace(stages[0]!, Sink, { init: [] }), { done });
    // @ts-expect-error: nobody says how a count becomes an object
    rig.system.reconfigure((tx) => tx.replace(stages[0]!, StageV2), { done, dryRun: true });
    expect(outcomes.slice(0, 2)).toEqual([
      { ok: false, error: 'holder has children: drain it before replacing it' },
      { ok: false, error: 'sink cannot replace root/stage0: the type of the port before that it provides differs' },
    ]);
  });
});
