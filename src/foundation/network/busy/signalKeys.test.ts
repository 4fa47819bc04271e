import { expect, test } from 'vitest';
import { replacedKeyMs } from '../limits.ts';
import { openSignal, sealSignal } from './busySignal.ts';
import { SignalKeys } from './signalKeys.ts';

const signal = { peer: 'a', generation: 1, sequence: 1, turn: 1, mustRelay: false };
const isHeard = (from, at) => openSignal(sealSignal(signal, from), at) !== undefined;

test('peers hear each other during a rotation, and the replaced key expires (BUSY-3)', () => {
  const late = new SignalKeys().update('old', 0);
  const early = new SignalKeys();
  early.update('old', 0);

  for (const nowMs of [1_000, replacedKeyMs]) {
    const rotated = early.update('new', nowMs);
    expect([isHeard(rotated, late), isHeard(late, rotated)]).toEqual([true, true]);
  }

  const settled = early.update('new', 1_000 + replacedKeyMs);
  expect([isHeard(settled, late), isHeard(late, settled)]).toEqual([false, false]);
  expect(isHeard(settled, new SignalKeys().update('new', 0))).toBe(true);
});
