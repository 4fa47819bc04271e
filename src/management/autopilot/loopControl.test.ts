import { expect, test } from 'vitest';
import { healingAdviceGapMs } from './limits.ts';
import { LoopControl } from './loopControl.ts';

const failover = { loop: 'data', action: { kind: 'data', change: 'lead', peer: 'b' }, evidence: {} };

/** `state.recorded` counts the decisions that were begun. */
function controlWith(heal, held = []) {
  const state = { nowMs: 0, recorded: 0 };
  const records = {
    get: (_records, done) => done([{ value: { values: { authority: { heal } } } }, { value: held }, {}, {}, {}]),
    call: () => state.recorded++,
  };
  return { state, control: new LoopControl({ name: 'a', records, nowMs: () => state.nowMs, wallMs: () => 0 }) };
}

test.each([
  ['act', [], true, 0],
  ['act', ['data'], false, 0],
  ['advise', [], false, 1],
  ['advise', ['data'], false, 0],
  ['off', [], false, 0],
])('with %s and the holds %j, acting is %s and %i advice is recorded', (heal, held, mayAct, recorded) => {
  const { control, state } = controlWith(heal, held);
  expect(control.mayAct('data')).toBe(false);

  control.followPolicy();
  control.advise(failover);
  expect(control.mayAct('data')).toBe(mayAct);
  expect(state.recorded).toBe(recorded);
});

test('each outage gets its advice once', () => {
  const { control, state } = controlWith('advise');
  control.followPolicy();

  for (; state.nowMs < 10 * healingAdviceGapMs; state.nowMs += 1_000) control.advise(failover);
  expect(state.recorded).toBe(1);

  state.nowMs += healingAdviceGapMs;
  control.advise(failover);
  expect(state.recorded).toBe(2);
});
