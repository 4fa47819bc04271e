import { expect, onTestFinished, test, vi } from 'vitest';
import { BackupCycle } from './backupCycle.ts';

/** Returns a cycle whose step `state.failing` fails. `tick` starts it, and returns the steps that it has taken. */
function cycleWith(state: { failing?: string; isDeferred?: boolean }) {
  const cycle = new BackupCycle();
  const stopping = new AbortController();

  async function tick(goal = 'round 1'): Promise<string[]> {
    const taken: string[] = [];
    const step = (name: string) => async () => {
      taken.push(name);
      if (name === state.failing) throw new Error(`${name} fails`);
      return 'backup';
    };

    const steps = {
      save: step('save'),
      verify: step('verify'),
      accept: step('accept'),
      onFailure: (problem, unverified) => taken.push(`${problem}: ${unverified}`),
      isDeferred: () => state.isDeferred,
    };
    cycle.start(goal, steps, stopping.signal);

    await cycle.running;
    return taken;
  }

  return { tick, stopping };
}

test.each([
  [{}, ['save', 'verify', 'accept']],
  [{ isDeferred: true }, ['save']],
  [{ failing: 'save' }, ['save', 'save fails: undefined']],
  [{ failing: 'verify' }, ['save', 'verify', 'verify fails: backup']],
  [{ failing: 'accept' }, ['save', 'verify', 'accept', 'accept fails: undefined']],
])('BACKUP-11: only a verified backup is accepted: %j', async (state, steps) => {
  expect(await cycleWith(state).tick()).toEqual(steps);
});

test.each(['save', 'verify'])('BACKUP-12: a failed %s is tried again within 15 minutes, for a day', async (failing) => {
  const { tick } = cycleWith({ failing });
  const clock = vi.spyOn(performance, 'now');
  onTestFinished(() => clock.mockRestore());

  const times: number[] = [];
  for (let seconds = 0; seconds < 86_400; seconds += 15) {
    clock.mockReturnValue(1_000 * seconds);
    if ((await tick()).length > 0) times.push(seconds);
  }

  expect(times.slice(0, 4)).toEqual([0, 15, 45, 105]);
  expect(Math.max(...times.map((time, i) => (times[i + 1] ?? 86_400) - time))).toBeLessThan(15 * 60);
});

test('the next round does not wait for the pause', async () => {
  const { tick } = cycleWith({ failing: 'save' });
  await tick();

  expect(await tick()).toEqual([]);
  expect(await tick('round 2')).toContain('save');
});

test('one attempt runs at a time', async () => {
  const { tick } = cycleWith({});

  expect(await Promise.all([tick(), tick('round 2')])).toEqual([['save', 'verify', 'accept'], []]);
});

test('a stop is no failure', async () => {
  const { tick, stopping } = cycleWith({ failing: 'save' });
  stopping.abort();

  expect(await tick()).toEqual(['save']);
});
