import { expect, test } from 'vitest';
import { attribute, wholeNumber } from '../../../foundation/component/index.ts';
import type { LoopRules } from './definition.ts';
import { simulateLoops } from './simulation.ts';

const secondMs = 1_000;
const hourMs = 3_600_000;
/** Its output is what it measures. */
const follower: LoopRules = {
  everyMs: secondMs,
  initial: 'off',
  decide: (wanted) => wanted,
  act: (output, { tx }) => tx.put('output', output),
};

/** The decisions for one measurement a second, each with its second. A function among them is called. */
function run(rules: Partial<LoopRules>, measurements: readonly unknown[]): string[] {
  const measure = (_: string, { atMs }) => {
    const one = measurements[atMs / secondMs];
    return typeof one === 'function' ? one() : one;
  };
  const durationMs = measurements.length * secondMs;
  const decisions = simulateLoops({ loops: { a: { ...follower, ...rules } }, durationMs, measure });
  return decisions.map(({ atMs, text }) => `${atMs / secondMs} ${text.replace(/^a: |, measured .*$/g, '')}`);
}

const times = (count: number, value: unknown) => Array(count).fill(value);
const fail = () => {
  throw new Error('no\x1b[2J sensor');
};

test('a change needs its samples in a row and the end of the cooldown, but one to the safe output needs neither', () => {
  const damping = { samples: 3, cooldownMs: 5 * secondMs };
  expect(run({ damping, safe: 'off' }, ['on', 'on', 'off', 'on', 'on', 'on', 'off', ...times(6, 'on')])).toEqual([
    '0 stays off, the loop starts',
    '5 off -> on',
    '6 on -> off',
    '11 off -> on',
  ]);
});

test('for numbers the samples must agree on the direction only', () => {
  expect(run({ initial: 5, damping: { samples: 3 } }, [6, 7, 4, 6, 9, 8]).slice(1)).toEqual(['5 5 -> 8']);
});

test('reversals double the cooldown, and at the third the loop only advises for an hour', () => {
  const damping = { cooldownMs: 2 * secondMs, reversalMs: 60 * secondMs };
  const swings = [...times(2, 'on'), ...times(4, 'off'), ...times(8, 'on'), ...times(hourMs / secondMs + 1, 'off')];
  expect(run({ damping }, swings)).toEqual([
    '0 off -> on',
    '2 on -> off',
    '6 off -> on',
    '14 stays on, it oscillates, and only advises for an hour',
    '15 stays on, it would choose off',
    '3614 on -> off',
  ]);
});

test.each([
  ['measure', {}, fail, 'measure failed: no [2J sensor'],
  ['decide', { decide: (wanted) => (wanted === 'bad' ? fail() : wanted) }, 'bad', 'decide failed: no [2J sensor'],
  ['its result', {}, Number.NaN, 'decide returned NaN, not a short string or a finite number'],
  ['act', { act: (output) => output === 'bad' && fail() }, 'bad', 'act failed: no [2J sensor'],
  [
    'a write',
    { act: (output, { tx }) => tx.put(output, 1) },
    'selfman:x',
    'act failed: keys that begin with selfman: are reserved',
  ],
  [
    'an async act',
    { act: (output) => output === 'bad' && Promise.reject() },
    'bad',
    'act must not be async. Use effect for work that takes time',
  ],
])('a failure of %s is recorded once, and the loop falls back and recovers', (_, rules, bad, problem) => {
  const decisions = run({ ...rules, safe: 'off' }, ['on', bad, bad, bad, 'off']);
  expect(decisions).toEqual(['0 off -> on', `1 on -> off, ${problem}`, '4 stays off, the loop works again']);
});

test('one loop sets an attribute of another, which refuses an invalid value', () => {
  const attributes = { limit: attribute(wholeNumber({ max: 9 }), 1) };
  const managed = { ...follower, attributes, initial: 0, decide: (_, __, { limit }) => limit };
  const manager = { ...follower, initial: 1, act: (output, { tx }) => tx.set('managed/@limit', output) };
  const measure = (_, { atMs }) => [5, 12][atMs / secondMs];
  const decisions = simulateLoops({ loops: { manager, managed }, durationMs: 2 * secondMs, measure });
  expect(decisions.filter(({ name }) => name === 'managed').map(({ text }) => text)).toEqual([
    'managed: 0 -> 5, measured 5, limit 5',
    'managed: stays 5, invalid attribute limit: 12 is not a whole number up to 9',
  ]);
});

test.each([1, 2, 3])(
  'with a noisy sensor, damping cuts the changes of a day to less than a fifth (seed %i)',
  (seed) => {
    const dayWith = (damping: LoopRules['damping']) => {
      let moisture = 35;
      let driest = 35;
      const decide = (reading, valve) => (reading < 30 ? 'open' : reading > 40 ? 'closed' : valve);
      const valve = { ...follower, everyMs: 5 * secondMs, initial: 'closed', safe: 'closed', decide, damping };
      const { length } = simulateLoops({
        loops: { valve },
        durationMs: 24 * hourMs,
        seed,
        advance: (elapsedMs, { values }) => {
          moisture += ((values.get('output') === 'open' ? 1 : -0.1) * elapsedMs) / 60_000;
          driest = Math.min(driest, moisture);
        },
        measure: (_, { random }) => moisture + 16 * (random() - 0.5),
      });
      return { changes: length, driest };
    };
    const damped = dayWith({ samples: 6, cooldownMs: 60_000, reversalMs: 300_000 });
    expect(damped.changes).toBeLessThan(dayWith({}).changes / 5);
    expect(damped.driest).toBeGreaterThan(22);
  },
);
