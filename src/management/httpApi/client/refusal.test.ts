import { expect, test } from 'vitest';
import { refusalIn } from './refusal.ts';

test('an error response is shown with its text, or with its status if it has none', async () => {
  expect(await refusalIn(new Response('Missing peer.\n', { status: 400 }))).toBe('Missing peer.');
  const silent = new Response('', { status: 431, statusText: 'Request Header Fields Too Large' });
  expect(await refusalIn(silent)).toBe('The peer answered 431 Request Header Fields Too Large.');
});
