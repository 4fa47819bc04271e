import { expect, test } from 'vitest';
import { callableRig } from '../../../test/fixtures/rigs/callableRig.ts';
import { component, state } from '../../foundation/component/index.ts';
import { callable, loop, openApp } from './index.ts';

const { instance, peer } = callableRig();

const keeping = (value) =>
  component('keeper', {
    setup: (context) => {
      context.onStart(context.keepState);
      return state({ dump: () => value, load: () => {} });
    },
  });

test('a state that is too large, or that JSON changes, is reported to the program and to the operator', async () => {
  const { app, store, errors } = await instance();
  const states = {
    fits: ['x'.repeat(1e6), { topic: undefined }],
    large: 'x'.repeat(2e6),
    map: { members: new Map() },
    low: [Infinity],
  };
  for (const [name, value] of Object.entries(states)) await app.run(name, keeping(value));

  const isFailing = async (name) => (await store.get(`selfman:app:component:${name}`)).value?.value.isFailing;
  await expect.poll(() => Promise.all(Object.keys(states).map(isFailing))).toEqual([false, true, true, true]);
  expect(errors.toSorted()).toEqual([
    expect.stringMatching(/^large: The component is not saved: its state has \d+ bytes/),
    expect.stringContaining('changes state[0] (Infinity)'),
    expect.stringContaining('changes state.members (Map)'),
  ]);

  await expect(app.close()).rejects.toThrow('The application is closed, but large is not saved');
});

test('the exceptions of loops and components reach onError', async () => {
  const { app, errors } = await instance();
  const fail = () => {
    throw new Error('a bug');
  };

  const working = { everyMs: 1_000, initial: 0, measure: () => 1, decide: () => 1, act() {}, effect() {} };
  const steps = ['act', 'decide', 'effect', 'measure'];
  for (const step of steps) await app.run(`in-${step}`, loop('l', { ...working, [step]: fail }));
  await app.run('poller', component('poller', { setup: (context) => context.ref(fail).tell() }));

  const expected = [...steps.map((step) => `in-${step}, ${step}: a bug`), 'poller: a bug'];
  await expect.poll(() => [...new Set(errors)].sort()).toEqual(expected);
});

test('components run on the store of a peer, beside those of a client', async () => {
  const Counter = callable('embedded', { state: { count: 0 }, calls: { add: ({ state }) => ++state.count } });
  const embedded = await openApp(peer().store);
  const own = await embedded.serve(Counter);
  const remote = (await instance()).app.use(Counter);
  expect([await own.get('a').add(), await remote.get('a').add()]).toEqual([1, 2]);

  await (await instance()).app.serve(Counter);
  await embedded.close();
  expect(await remote.get('a').add()).toBe(3);
});
