import { expect, test } from 'vitest';
import { withInfiniteLimits } from './processLimits.ts';

test('an unlimited limit becomes the infinity of the kernel, and the text of a user stays', () => {
  const limit = { soft: 8_192, hard: Number.MAX_SAFE_INTEGER };
  const env = JSON.stringify(limit);

  expect(withInfiniteLimits(JSON.stringify({ limit, env }))).toBe(
    `{"limit":{"soft":8192,"hard":18446744073709551615},"env":${JSON.stringify(env)}}`,
  );
});
