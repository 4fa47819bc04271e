import { expect, test } from 'vitest';
import { gateTests } from './gate.ts';
import { byUrgency, mayBegin } from './selection.ts';
import { allTests } from './tiers.ts';
import { readVerdicts, rowAfter } from './verdicts.ts';

test('failed and flaky tests come first, and passed ones by their age', () => {
  const verdicts = {
    recent: { verdict: 'passed', commit: '1' },
    old: { verdict: 'passed', commit: '9' },
    flaky: { verdict: 'flaky', commit: '5' },
    failed: { verdict: 'failed', commit: '0' },
  } as const;

  const tests = [...Object.keys(verdicts), 'new'];
  expect(byUrgency(tests, verdicts, Number)).toEqual(['failed', 'flaky', 'new', 'old', 'recent']);
});

test('only a test that has failed begins without enough time', () => {
  const row = { verdict: 'passed', commit: '1', seconds: 100 } as const;

  expect([mayBegin(row, 100), mayBegin(row, 99), mayBegin(undefined, 600)]).toEqual([true, false, false]);
  expect(mayBegin({ ...row, verdict: 'failed' }, 0)).toBe(true);
});

test('an interruption does not make a failure forgotten', () => {
  const failed = { verdict: 'failed', commit: '1' } as const;

  expect(rowAfter(failed, { outcome: 'interrupted' }, '2', true)).toEqual(failed);
});

test('the gate and the verdicts name existing tests', () => {
  expect(allTests()).toEqual(expect.arrayContaining([...gateTests, ...Object.keys(readVerdicts())]));
});
