import { describe, expect, test } from 'vitest';
import { ComponentRig } from '../../../../test/fixtures/rigs/componentRig.ts';
import { type Context, component, event, port, type Supervision } from '../index.ts';
import { parkedEventsMax } from '../limits.ts';
import { exclusive, interleaved, type Undertaking } from './index.ts';

const Work = port('work', {
  requests: { fetch: event<string>(), peek: event<string>() },
  indications: { fetched: event<string>(), peeked: event<string>() },
});

interface Pending {
  readonly word: string;
  readonly undertaking: Undertaking | undefined;
  readonly resolve: (result: string) => void;
  readonly reject: (error: Error) => void;
}

type MakeHandler = (
  context: Context<{ readonly work: typeof Work }, Record<never, never>>,
  fetch: (word: string, undertaking?: Undertaking) => Promise<string>,
) => (word: string) => void;

const alone: MakeHandler = (context, fetch) =>
  exclusive(context, fetch, (result, word) => context.provides.work.emit.fetched(`${word}: ${result}`));

/** A worker whose promises the test settles, and the recorded results. */
function make(makeHandler: MakeHandler = alone, supervise: Supervision = { on: 'resume' }) {
  const rig = new ComponentRig();
  const heard: string[] = [];
  const pending: Pending[] = [];
  const fetch = (word: string, undertaking?: Undertaking): Promise<string> => {
    if (word === 'throw') throw new Error('no promise at all');
    return new Promise((resolve, reject) => pending.push({ word, undertaking, resolve, reject }));
  };
  const Worker = component('worker', {
    provides: { work: Work },
    setup: (context) => {
      const { work } = context.provides;
      work.on.fetch(makeHandler(context, fetch));
      work.on.peek((word) => {
        work.emit.peeked(word);
        context.atTurnEnd(() => heard.push('turn end'));
      });
    },
  });
  const { handle, emit } = rig.root((context) => {
    const worker = context.create(Worker, undefined, { supervise });
    const attached = context.attach(worker.provides.work);
    attached.on.fetched((text) => heard.push(text));
    attached.on.peeked((text) => heard.push(`peeked ${text}`));
    return { handle: worker, emit: attached.emit };
  });
  /** Settles promises and lets the system handle the results. */
  const settle = async (): Promise<void> => {
    for (let i = 0; i < 4; i++) {
      await Promise.resolve();
      rig.system.run();
    }
  };
  return { rig, heard, pending, handle, emit, settle };
}

const restarts = { on: 'restart', restartsMax: 9, withinMs: 1000 } as const;

describe('an exclusive handler', () => {
  test('delays all other events until its promise settles, and then handles them in order', async () => {
    const { rig, heard, pending, emit, settle } = make();
    emit.fetch('a');
    emit.peek('1');
    emit.fetch('b');
    rig.system.run();
    emit.peek('2');
    await settle();
    expect([heard, pending.length]).toEqual([[], 1]);
    pending[0]!.resolve('done');
    await settle();
    expect([heard, pending.length]).toEqual([['a: done', 'peeked 1'], 2]);
    pending[1]!.resolve('done');
    await settle();
    expect(heard.filter((text) => text !== 'turn end')).toEqual(['a: done', 'peeked 1', 'b: done', 'peeked 2']);
    expect(heard).toHaveLength(6);
  });

  test('causes a fault at its event if the promise is rejected or was never created', async () => {
    const { rig, heard, pending, emit, settle } = make();
    emit.fetch('a');
    emit.fetch('throw');
    emit.peek('1');
    rig.system.run();
    pending[0]!.reject(new Error('refused'));
    await settle();
    expect(rig.faults.map(({ path, payload, error }) => `${path} ${payload} ${(error as Error).message}`)).toEqual([
      'root/worker a refused',
      'root/worker throw no promise at all',
    ]);
    expect(heard[0]).toBe('peeked 1');
  });

  test('causes a fault if it takes too long, and its result is dropped', async () => {
    const slow: MakeHandler = (context, fetch) =>
      exclusive(context, fetch, (result) => context.provides.work.emit.fetched(result), { withinMs: 50 });
    const { rig, heard, pending, emit, settle } = make(slow);
    emit.fetch('a');
    emit.peek('1');
    rig.system.run();
    rig.advance(50);
    expect(String(rig.faults[0]?.error)).toContain('root/worker has been blocked by fetch for more than 50 ms');
    pending[0]!.resolve('late');
    await settle();
    expect(heard).toEqual(['peeked 1', 'turn end']);
  });

  test('is informed if its component restarts meanwhile, and its result is dropped', async () => {
    const { rig, heard, pending, emit, settle } = make(alone, restarts);
    const dismissed: string[] = [];
    emit.fetch('old');
    rig.system.run();
    pending[0]!.undertaking!.onDismissed(() => dismissed.push('old'));
    // Too many waiting events are a fault. The restart continues with them.
    for (let i = 0; i <= parkedEventsMax; i++) emit.peek('x');
    rig.system.run();
    expect(String(rig.faults[0]?.error)).toContain(`${parkedEventsMax} events already wait for it`);
    expect([dismissed, pending[0]!.undertaking!.isOver]).toEqual([['old'], true]);
    pending[0]!.resolve('stale');
    await settle();
    expect(heard.filter((text) => text === 'peeked x')).toHaveLength(parkedEventsMax);
    expect(heard).not.toContain('old: stale');
  });

  test('finishes when a stopped component is active again, and never if it was killed', async () => {
    const { rig, heard, pending, emit, settle, handle } = make();
    emit.fetch('a');
    emit.peek('1');
    rig.system.run();
    handle.stop();
    pending[0]!.resolve('done');
    await settle();
    expect(heard).toEqual([]);
    handle.start();
    await settle();
    expect(heard).toEqual(['a: done', 'peeked 1', 'turn end']);
    emit.fetch('b');
    rig.system.run();
    handle.kill();
    pending[1]!.resolve('done');
    await settle();
    expect(heard).toHaveLength(3);
    expect(rig.faults).toEqual([]);
  });
});

describe('an interleaved handler', () => {
  const both: MakeHandler = (context, fetch) =>
    interleaved(context, fetch, (result, word) => context.provides.work.emit.fetched(`${word}: ${result}`), {
      underWayMax: 2,
    });

  test('lets other events be handled, and gets results as they arrive', async () => {
    const { rig, heard, pending, emit, settle } = make(both);
    emit.fetch('a');
    emit.peek('1');
    await settle();
    expect(heard).toEqual(['peeked 1', 'turn end']);
    emit.fetch('b');
    await settle();
    emit.peek('2');
    emit.fetch('c');
    await settle();
    expect([heard.length, pending.length]).toEqual([2, 2]);
    pending[1]!.resolve('second');
    await settle();
    pending[0]!.reject(new Error('refused'));
    await settle();
    expect(heard.slice(2)).toEqual(['peeked 2', 'turn end', 'b: second']);
    expect(rig.faults.map(({ error }) => String(error))).toEqual(['Error: refused']);
    expect(pending).toHaveLength(3);
  });
});

test('events that waited for a component are handled before those that arrived after its start', () => {
  const { rig, heard, emit, handle } = make();
  handle.stop();
  emit.peek('1');
  rig.system.run();
  emit.peek('2');
  handle.start();
  emit.peek('3');
  rig.system.run();
  expect(heard.filter((text) => text !== 'turn end')).toEqual(['peeked 1', 'peeked 2', 'peeked 3']);
});
