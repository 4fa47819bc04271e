import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { checkHost } from '../../../../test/fixtures/rigs/checkHost.ts';
import { ImpliedWatch } from './impliedCheck.ts';

/** An instance under its implied check, in virtual time. */
function watched(given = {}) {
  const state = { problem: 'it fails', isAnswering: true, hasHealthySibling: false, checks: 0, removals: 0, ...given };
  const traffic = { answered: 0, unserved: 0 };
  const timers = new Set<{ atMs: number; resolve: () => void }>();
  let nowMs = 0;

  const pause = (ms: number) => new Promise((resolve) => timers.add({ atMs: nowMs + ms, resolve }));
  const host = checkHost({
    traffic,
    standing: () => state,
    onImpliedCheck: (failure) => Object.assign(state, { failure }),
  });
  const onResult = (isReady) => Object.assign(state, { isReady, removals: state.removals + Number(!isReady) });
  const run = async () => {
    state.checks++;
    if (state.checkMs) await pause(state.checkMs);
    return state.problem;
  };

  const check = { run, isAnswering: async () => state.isAnswering, intervalMs: 2_000, calmMs: 30_000, retries: 3 };
  const watch = new ImpliedWatch(check, { host, group: { hasEnded: false }, onResult }, { nowMs: () => nowMs, pause });
  void watch.run().then((restart) => Object.assign(state, { restart }));

  async function after(seconds: number) {
    await nextTurn();

    for (let i = 0; i < seconds; i++) {
      nowMs += 1_000;
      for (const timer of timers) if (timer.atMs <= nowMs && timers.delete(timer)) timer.resolve();
      await nextTurn();
    }

    return { restart: undefined, ...state };
  }

  return { state, traffic, after };
}

test('SLOW-1: the last instance stays while it answers its check, or only its clients', async () => {
  const { state, traffic, after } = watched();
  expect(await after(600)).toMatchObject({ removals: 0, failure: 'answering', restart: undefined });

  state.isAnswering = false;
  await after(200);
  traffic.answered++;

  expect(await after(290)).toMatchObject({ removals: 0, failure: 'silent', restart: undefined });
  expect(await after(20)).toMatchObject({ restart: 'for 5 minutes it fails' });
});

test('SLOW-1: a failing instance leaves its requests to a healthy one, and takes them back after its loss', async () => {
  const { state, after } = watched({ hasHealthySibling: true });
  expect(await after(45)).toMatchObject({ isReady: false });

  state.hasHealthySibling = false;
  expect(await after(1)).toMatchObject({ isReady: true });

  state.problem = undefined;
  expect(await after(4)).toMatchObject({ isReady: true, failure: undefined });
});

test('a check that passes is rare, until a request of a client fails', async () => {
  const { traffic, after } = watched({ problem: undefined });
  expect(await after(300)).toMatchObject({ checks: 10 });

  traffic.unserved++;
  expect(await after(10)).toMatchObject({ checks: 11 });
});

test('a slow check leaves the last instance to its clients, and resumes when another instance is healthy', async () => {
  const { state, after } = watched({ checkMs: 25_000 });
  expect(await after(600)).toMatchObject({ checks: 3, failure: 'answering', removals: 0, restart: undefined });

  state.hasHealthySibling = true;
  expect(await after(5)).toMatchObject({ checks: 4 });
});
