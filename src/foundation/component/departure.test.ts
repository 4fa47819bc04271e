import { describe, expect, test } from 'vitest';
import { ComponentRig } from '../../../test/fixtures/rigs/componentRig.ts';
import { type Result, varint } from '../base/index.ts';
import { exclusive } from './async/index.ts';
import { component, event, passivate, port, type Reconfigured, state } from './index.ts';

const Work = port('work', { requests: { add: event<number>() }, indications: { sum: event<number[]>() } });

/** Collects the events of a turn and emits them at its end. */
const Gatherer = component('gatherer', {
  provides: { work: Work },
  setup: ({ provides: { work }, atTurnEnd }) => {
    let batch: number[] = [];
    work.on.add((number) => {
      if (batch.push(number) > 1) return;
      atTurnEnd(() => {
        work.emit.sum(batch);
        batch = [];
      });
    });
    return state({ dump: () => 0, load: () => {} });
  },
});

/** Handles one event at a time, each with a delay. */
const Slow = component('slow', {
  provides: { work: Work },
  setup: (context, finish: (() => void)[]) => {
    const { work } = context.provides;
    const wait = (number: number) => new Promise<number>((resolve) => finish.push(() => resolve(number)));
    work.on.add(exclusive(context, wait, (number) => work.emit.sum([number])));
    return state({ dump: () => 0, load: () => {} });
  },
});

const Client = component('client', {
  requires: { work: Work },
  setup: ({ requires: { work } }, tell: (add: (number: number) => void, heard: number[][]) => void) => {
    const heard: number[][] = [];
    work.on.sum((numbers) => heard.push(numbers));
    tell(work.emit.add, heard);
  },
});

function make(definition: typeof Gatherer) {
  const rig = new ComponentRig();
  const outcomes: Result<Reconfigured, string>[] = [];
  const done = (outcome: Result<Reconfigured, string>): void => void outcomes.push(outcome);
  let add = (_number: number): void => {};
  let heard: number[][] = [];
  const made = rig.root(({ create, connect }) => {
    const worker = create(definition);
    const client = create(Client, (itsAdd, itsHeard) => {
      add = itsAdd;
      heard = itsHeard;
    });
    return { worker, channel: connect(worker.provides.work, client.requires.work) };
  });
  return { rig, outcomes, done, add, heard, root: rig.system.graph().roots[0]!.handle, ...made };
}

describe('a removed component', () => {
  test('has answered all requests if it was drained', () => {
    const { rig, outcomes, done, add, heard, worker } = make(Gatherer);
    for (const number of [1, 2, 3]) add(number);
    rig.system.reconfigure((tx) => tx.remove(worker), { drain: [worker], done });
    rig.system.run();
    rig.system.run();
    expect([outcomes[0]?.ok, worker.state, heard]).toEqual([true, 'destroyed', [[1, 2, 3]]]);
  });

  test('does not count as idle while it waits for a promise', async () => {
    const finish: (() => void)[] = [];
    const { rig, outcomes, done, add, heard, worker } = make({
      ...Slow,
      setup: (context) => Slow.setup(context, finish),
    });
    add(1);
    rig.system.run();
    rig.system.reconfigure((tx) => tx.remove(worker), { done });
    rig.system.reconfigure((tx) => tx.remove(worker), { drain: [worker], done });
    rig.system.run();
    expect(outcomes.map(({ ok }) => ok)).toEqual([false]);
    finish[0]!();
    await new Promise(setImmediate);
    rig.system.run();
    rig.system.run();
    expect([outcomes[1]?.ok, heard]).toEqual([true, [[1]]]);
  });

  test('leaves no attached port behind', () => {
    const rig = new ComponentRig();
    const context = rig.root((here) => here);
    for (let i = 0; i < 20; i++) {
      const worker = context.create(Gatherer, undefined, { name: `worker${i}` });
      context.attach(worker.provides.work).on.sum(() => {});
      worker.kill();
    }
    expect(rig.system.graph().components.map(({ ports }) => ports.length)).toEqual([0]);
    const last = context.create(Gatherer);
    context.attach(last.provides.work).on.sum(() => {});
    rig.system.reconfigure((tx) => tx.remove(last));
    expect(rig.system.graph().components.map(({ ports }) => ports.length)).toEqual([0]);
  });
});

describe('a handler for the end of the turn', () => {
  test('runs before a change in that turn', () => {
    const { rig, add, heard, worker } = make(Gatherer);
    const change = rig.root(({ create, attach }) => {
      const Changer = component('changer', {
        provides: { work: Work },
        setup: ({ provides: { work } }) =>
          work.on.add(() => rig.system.reconfigure((tx) => tx.replace(worker, Gatherer))),
      });
      return attach(create(Changer).provides.work).emit.add;
    });
    add(1);
    add(2);
    change(0);
    add(3);
    rig.system.run();
    expect(heard).toEqual([[1, 2], [3]]);
  });

  test('runs later if the component was stopped in that turn', () => {
    const { rig, add, heard, worker } = make({
      ...Gatherer,
      setup: (context) => {
        context.provides.work.on.add((number) => {
          if (number === 2) worker.stop();
        });
        return Gatherer.setup(context);
      },
    });
    add(1);
    add(2);
    rig.system.run();
    expect(heard).toEqual([]);
    rig.system.reconfigure((tx) => tx.replace(worker, Gatherer), { dryRun: true });
    worker.start();
    add(3);
    rig.system.run();
    rig.system.run();
    expect(heard.flat()).toEqual([1, 2, 3]);
  });

  test('runs before the component is suspended', () => {
    const { rig, add, heard, worker } = make(Gatherer);
    add(1);
    add(2);
    passivate(worker, { schema: varint, version: 1 }, () => {});
    rig.system.run();
    expect(heard).toEqual([[1, 2]]);
  });

  test('does not prevent the removal of a stopped component', () => {
    const { rig, outcomes, done, add, worker } = make({
      ...Gatherer,
      setup: (context) => {
        context.provides.work.on.add(() => worker.stop());
        return Gatherer.setup(context);
      },
    });
    add(1);
    rig.system.run();
    rig.system.reconfigure((tx) => tx.remove(worker), { done });
    expect(outcomes[0]?.ok).toBe(true);
  });
});

test('a component that sends at its start can be connected by a change that follows at once', () => {
  const rig = new ComponentRig();
  const Hasty = component('hasty', {
    requires: { work: Work },
    setup: ({ requires: { work }, onStart }) => onStart(() => work.emit.add(1)),
  });
  const hasty = rig.system.create(Hasty);
  hasty.start();
  const worker = rig.system.create(Gatherer);
  rig.system.reconfigure((tx) => tx.connect(worker.provides.work, hasty.requires.work));
  rig.system.run();
  expect([rig.faults, rig.halts]).toEqual([[], []]);
});

test('a disconnected channel cannot be plugged in, and the change is undone', () => {
  const { rig, outcomes, done, worker, channel, root } = make(Gatherer);
  worker.kill();
  rig.system.reconfigure(
    (tx) => {
      tx.disconnect(channel);
      tx.plug(channel, tx.add(root, Gatherer, undefined, { name: 'next' }).provides.work);
    },
    { done },
  );
  expect(outcomes).toEqual([{ ok: false, error: expect.stringContaining('cannot be plugged into root/next') }]);
  expect(rig.system.graph().components.map(({ name }) => name)).toEqual(['root', 'client']);
});
