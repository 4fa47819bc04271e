import { expect, test } from 'vitest';
import { openCell } from './cellStream.ts';

const openedWith = (status: number, text: string) =>
  openCell('1', { http: '203.0.113.7:8401' }, async () => new Response(`${text}\n`, { status }));

test('a missing permission ends a backup at once, and a busy peer gives a reason to wait', async () => {
  const refusal = 'User shop may not do this: it needs the role operate.';
  await expect(openedWith(403, refusal)).rejects.toThrow(refusal);
  expect(await openedWith(503, 'The peer is starting.')).toBe('The peer is starting');
});
