import { expect, test } from 'vitest';
import { hexOf } from '../../stream/index.ts';
import { signedSet } from '../encoding/encoder.ts';
import { windowSegments } from '../limits.ts';
import { nodeCryptography } from '../nodeCryptography.ts';
import { LiveWindow, type SegmentSet } from './liveWindow.ts';

const secretKey = new Uint8Array(32).fill(1);
const init = { content: Buffer.from('init'), width: 2, height: 2, codecs: '', timescale: 1 };

function setOf(epoch: number, sequence: number, key = secretKey): SegmentSet {
  const fragment = { init, content: Buffer.from(`${epoch} ${sequence}`), durationMs: 2_000 };
  return signedSet(key, [{ height: 2, videoKbps: 1, audioKbps: 0 }], [fragment], {
    epoch,
    sequence,
    discontinuity: 0,
    startMs: 0,
  });
}

function windowWith(count: number): LiveWindow {
  const window = new LiveWindow(nodeCryptography.publicKeyOf(secretKey));
  for (let sequence = 0; sequence < count; sequence++) window.add(setOf(1, sequence));
  return window;
}

test('a set with a foreign signature or a changed segment is dropped', () => {
  const set = setOf(1, 0);
  const changed = { ...set, segments: [{ ...set.segments[0]!, content: Buffer.from('1 1') }] };
  const window = windowWith(0);
  expect([setOf(1, 0, new Uint8Array(32)), changed, set, set].map((one) => window.add(one).length)).toEqual([
    0, 0, 1, 0,
  ]);
});

test('a later epoch replaces segments, and a peer gets those that it lacks', () => {
  const window = windowWith(4);
  window.add(setOf(2, 3));
  expect(window.add(setOf(1, 4))).toEqual([]);
  expect(window.after(1, 1).map(({ segments }) => String(segments[0]!.content))).toEqual(['1 2', '2 3']);
  expect(window.after(2, 3)).toEqual([]);
});

test('segments older than the window are removed', () => {
  const window = windowWith(windowSegments + 1);
  const has = (text: string): boolean => window.read(hexOf(nodeCryptography.hash(Buffer.from(text)))) !== undefined;
  expect(['1 0', '1 1', 'init'].map(has)).toEqual([false, true, true]);
});
