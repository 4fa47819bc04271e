import { expect, test } from 'vitest';
import { prefixRange } from '../../../foundation/base/index.ts';
import { scriptSpanKeptMs, scriptSpansMax } from '../limits.ts';
import { ScriptSpans } from './scriptSpans.ts';

test('a span has the common prefix of its keys, and ends when it is not used', () => {
  const spans = new ScriptSpans();
  for (const keys of [
    ['q:wait', '', 'q:74'],
    ['q:75', 'q:id'],
    ['one', 'one'],
    ['b', 'a'],
  ])
    spans.note(keys, 0);

  expect(spans.ranges(1)).toEqual([prefixRange('q:'), { from: 'a', to: 'b\x01' }]);
  expect(spans.ranges(scriptSpanKeptMs)).toEqual([]);
});

test('a span in use outlasts many others', () => {
  const spans = new ScriptSpans();
  for (let i = 0; i < 2 * scriptSpansMax; i++) {
    if (i % 1_000 === 0) spans.note(['q:1', 'q:wait'], i);
    spans.note([`user${i}:a`, `user${i}:b`], i);
  }

  expect(spans.ranges(0)[0]).toEqual(prefixRange('q:'));
  expect(spans.ranges(0).length).toBeLessThanOrEqual(scriptSpansMax);
});

test('an idle queue outlasts the rate limits of many users', () => {
  const spans = new ScriptSpans();
  for (let job = 0; job < 10; job++) spans.note([`q:${job}`, 'q:wait'], 0);
  for (let i = 0; i < 8 * scriptSpansMax; i++) spans.note([`user${i >> 2}:tokens`, `user${i >> 2}:time`], i);

  expect(spans.ranges(0)).toContainEqual(prefixRange('q:'));
});
