import { expect, test } from 'vitest';
import { Steadiness } from './steadiness.ts';

/** Observes once a second for 200 s. */
function lastingProblemOf({ isFailing, isStep = () => false }) {
  const health = new Steadiness();

  for (let second = 0; second < 200; second++) {
    if (isStep(second)) health.forgetEndedProblems();
    health.observe(isFailing(second) ? 'a crash' : undefined, second * 1_000);
  }

  return health.lastingProblem;
}

const every = (seconds) => (second) => second % seconds === 0;

test('a problem that keeps returning counts like one that lasts', () => {
  expect(lastingProblemOf({ isFailing: every(20) })).toBe('a crash');
});

test('short problems do not add up over the steps of an upgrade', () => {
  expect(lastingProblemOf({ isFailing: every(20), isStep: every(50) })).toBeUndefined();
});

test('the steps of an upgrade do not hide a problem without a pause', () => {
  expect(lastingProblemOf({ isFailing: () => true, isStep: every(50) })).toBe('a crash');
});
