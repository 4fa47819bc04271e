import { expect, test } from 'vitest';
import { segmentBefore } from './series.ts';

test.each([
  ['00000002000000000000000B', '00000002000000000000000A'],
  ['0000001A0000001000000000', '0000001A0000000F000000FF'],
])('before the segment %s comes %s', (name, previous) => {
  expect(segmentBefore(name)).toBe(previous);
});
