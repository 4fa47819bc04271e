import { describe, expect, test } from 'vitest';
import { ComponentRig } from '../../../../test/fixtures/rigs/componentRig.ts';
import { assert, type Bytes, encode, Random, type Result, record, varint } from '../../base/index.ts';
import {
  awakened,
  type Channel,
  type Context,
  component,
  type Dormant,
  event,
  type Handle,
  type Outside,
  passivate,
  port,
  state,
} from '../index.ts';

const Work = port('work', { requests: { add: event<number>() }, indications: { sum: event<number>() } });

const Adder = component('adder', {
  provides: { work: Work },
  setup: ({ provides: { work }, onStart }, started: string[]) => {
    let sum = 0;
    onStart(() => started.push(`started with ${sum}`));
    work.on.add((number) => {
      if (number < 0) throw new Error('negative');
      work.emit.sum((sum += number));
    });
    return state({ dump: () => ({ sum }), load: (kept) => void ({ sum } = kept) });
  },
});

const Source = component('source', {
  requires: { work: Work },
  setup: ({ requires: { work } }, tell: (add: (number: number) => void, heard: number[]) => void) => {
    const heard: number[] = [];
    work.on.sum((sum) => heard.push(sum));
    tell(work.emit.add, heard);
  },
});

const preserved = { schema: record({ sum: varint }), version: 3 };
type Outcome = Result<Dormant<{ readonly work: typeof Work }, Record<never, never>>, string>;

/** An adder and its user; `put` creates an adder from its bytes in this system. */
function make() {
  const rig = new ComponentRig();
  const started: string[] = [];
  const outcomes: Outcome[] = [];
  const made: {
    adder: Handle<{ work: typeof Work }, object & Record<never, never>, { sum: number }>;
    channel: Channel;
  }[] = [];
  let add = (_number: number): void => {};
  let heard: number[] = [];
  const context: Context<Record<never, never>, Record<never, never>> = rig.root((here) => {
    const adder = here.create(Adder, started, { supervise: { on: 'restart', restartsMax: 9, withinMs: 1000 } });
    const source = here.create(Source, (itsAdd, itsHeard) => {
      add = itsAdd;
      heard = itsHeard;
    });
    const channel = here.connect(adder.provides.work, source.requires.work);
    made.push({ adder, channel });
    return here;
  });
  const { adder, channel } = made[0]!;
  const rest = (): void => passivate(adder, preserved, (outcome) => outcomes.push(outcome));
  const put = (packet: Bytes, name = 'again') => {
    const definition = awakened(Adder, packet, preserved);
    if (!definition.ok) throw new Error(definition.error);
    return context.create(definition.value, started, { name });
  };
  return { rig, started, outcomes, adder, channel, add, heard, rest, put };
}

function dormant(outcome: Outcome | undefined) {
  if (outcome?.ok !== true) throw new Error(outcome?.error ?? 'nothing came of it');
  return outcome.value;
}

describe('a suspended component', () => {
  test('handles its pending events, and resumes with its state and the events that arrived meanwhile', () => {
    const { rig, started, outcomes, adder, add, heard, rest, put } = make();
    add(1);
    rest();
    add(2);
    rig.system.run();
    expect([adder.state, outcomes.length]).toEqual(['destroyed', 1]);
    add(3);
    rig.system.run();
    expect(heard).toEqual([1]);
    const { bytes, moor } = dormant(outcomes[0]);
    moor(put(bytes));
    add(4);
    rig.system.run();
    expect(started).toEqual(['started with 0', 'started with 1']);
    expect(heard).toEqual([1, 3, 6, 10]);
    expect(rig.faults).toEqual([]);
  });

  test('that is resumed 300 times under load neither loses, duplicates nor reorders events', () => {
    const { rig, adder, add, heard, put } = make();
    const random = new Random(7);
    let now = adder;
    let added = 0;
    for (let i = 0; i < 300; i++) {
      const outcomes: Outcome[] = [];
      const load = (): void => {
        for (let n = random.below(4); n > 0; n--) add(++added);
      };
      load();
      passivate(now, preserved, (outcome) => outcomes.push(outcome));
      load();
      rig.system.run();
      load();
      const { bytes, moor } = dormant(outcomes[0]);
      now = put(bytes, `again${i}`);
      moor(now);
      load();
      if (random.below(2) === 0) rig.system.run();
    }
    rig.system.run();
    expect(added).toBeGreaterThan(1000);
    expect(heard).toEqual(Array.from({ length: added }, (_, i) => ((i + 1) * (i + 2)) / 2));
  });

  test('resumes in another system from its bytes alone', () => {
    const one = make();
    one.add(5);
    one.rest();
    one.rig.system.run();
    const { bytes } = dormant(one.outcomes[0]);
    const other = make();
    const heard: number[] = [];
    const again = awakened(Adder, bytes, preserved);
    if (!again.ok) throw new Error(again.error);
    const add = other.rig.root((context) => {
      const { on, emit } = context.attach(context.create(again.value, []).provides.work as Outside<typeof Work, '+'>);
      on.sum((sum) => heard.push(sum));
      return emit.add;
    });
    add(1);
    other.rig.system.run();
    expect(heard).toEqual([6]);
  });

  test('begins with a new state if it restarts after it was resumed', () => {
    const { rig, outcomes, add, heard, rest, started } = make();
    add(7);
    rest();
    rig.system.run();
    const { bytes, moor } = dormant(outcomes[0]);
    const again = awakened(Adder, bytes, preserved);
    if (!again.ok) throw new Error(again.error);
    const supervise = { on: 'restart', restartsMax: 9, withinMs: 1000 } as const;
    rig.root((context) => moor(context.create(again.value, started, { supervise })));
    for (const number of [-1, 2]) add(number);
    rig.system.run();
    expect(heard).toEqual([7, 2]);
  });

  test('leaves a channel that was already held to its holder, with all kept events', () => {
    const { rig, outcomes, add, heard, rest, put, channel } = make();
    channel.hold();
    add(1);
    rest();
    rig.system.run();
    add(2);
    const { bytes, moor } = dormant(outcomes[0]);
    moor(put(bytes));
    rig.system.run();
    expect([channel.state, heard]).toEqual(['held', []]);
    channel.resume();
    rig.system.run();
    expect(heard).toEqual([1, 3]);
  });

  test('continues if it turns out to export no state, and the error says so', () => {
    const { rig, outcomes, add, heard, adder } = make();
    const schema = { ...preserved.schema, write: () => assert(false, 'a sum must be told') };
    passivate(adder, { ...preserved, schema }, (outcome) => outcomes.push(outcome));
    add(1);
    rig.system.run();
    rig.system.run();
    const error = expect.stringMatching(/^the state of root\/adder cannot be written: .*a sum must be told/);
    expect(outcomes).toEqual([{ ok: false, error }]);
    expect([heard, rig.faults]).toEqual([[1], []]);
  });

  test('continues unchanged if it fails before it is idle', () => {
    const { rig, outcomes, add, heard, rest } = make();
    add(1);
    add(-1);
    rest();
    add(2);
    rig.system.run();
    expect(outcomes).toEqual([{ ok: false, error: 'root/adder was restarted or killed before it came to rest' }]);
    rig.system.run();
    expect(heard).toEqual([1, 2]);
  });
});

describe('an error is returned for', () => {
  const rig = new ComponentRig();
  const Stateless = component('stateless', { setup: () => {} });
  const Owner = component('owner', {
    setup: (context) => {
      context.create(Stateless);
      return state({ dump: () => ({ sum: 0 }), load: () => {} });
    },
  });

  test.each([
    ['what has no state', Stateless, 'root/stateless exports no state: return state(...) from its setup'],
    ['what has children', Owner, 'root/owner has children, so it cannot be suspended'],
  ])('brought to rest: %s', (_what, definition, words) => {
    const outcomes: unknown[] = [];
    const handle = rig.root((context) => context.create(definition as typeof Owner));
    passivate(handle, preserved, (outcome) => outcomes.push(outcome));
    expect(outcomes).toEqual([{ ok: false, error: words }]);
  });

  test('suspending a component that is not active', () => {
    const { adder, rest, outcomes } = make();
    adder.stop();
    rest();
    expect(outcomes).toEqual([
      { ok: false, error: 'root/adder is passive: only an active component can be suspended' },
    ]);
  });

  test('resuming from bytes of another definition or version, or from invalid bytes', () => {
    const { rig: here, outcomes, rest } = make();
    rest();
    here.system.run();
    const { bytes } = dormant(outcomes[0]);
    expect(awakened(Adder, bytes, { ...preserved, version: 4 })).toEqual({
      ok: false,
      error: 'the bytes contain the state of adder in version 3, not 4',
    });
    expect(awakened({ ...Adder, name: 'other' }, bytes, preserved)).toEqual({
      ok: false,
      error: 'the bytes belong to definition adder, not to other',
    });
    expect(awakened(Adder, encode(varint, 7), preserved).ok).toBe(false);
  });
});
