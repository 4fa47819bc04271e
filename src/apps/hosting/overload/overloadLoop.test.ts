import { expect, test } from 'vitest';
import { levelFor } from '../../../foundation/base/index.ts';
import { LoopControl } from '../../../management/autopilot/index.ts';
import { decisionGapMs, decisionsMax } from './limits.ts';
import { OverloadLoop } from './overloadLoop.ts';

const route = { app: 'shop', service: 'web' };

function loopWith(protect, held = []) {
  const records = {
    get: (_records, done) => done([{ value: { values: { authority: { protect } } } }, { value: held }, {}, {}, {}]),
    call: () => undefined,
  };
  const control = new LoopControl({ name: 'a', records, nowMs: () => 0, wallMs: () => 0 });
  control.followPolicy();
  return new OverloadLoop(control);
}

test.each([
  ['act', [], levelFor.overload, 'act'],
  ['advise', [], levelFor.overload, 'advise'],
  ['off', [], levelFor.overload, 'off'],
  ['act', ['overload'], levelFor.overload, 'off'],
  ['act', [], levelFor.overload - 1, undefined],
])('with %s, the holds %j and level %i, the mode is %s', (authority, held, level, mode) => {
  expect(loopWith(authority, held).protect([route], [], level)[0].protection?.mode).toBe(mode);
});

test('many clients cause few decisions', () => {
  const loop = loopWith('act');
  const throttled = Array.from({ length: 30 }, (_, i) => ({
    ...route,
    client: `203.0.113.${i}`,
    reason: 'share',
    evidence: {},
  }));

  for (const nowMs of [0, 1_000, decisionGapMs]) loop.observe(throttled, nowMs);
  expect(loop.report.actions).toBe(2 * decisionsMax);
});
