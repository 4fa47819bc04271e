import { expect, test } from 'vitest';
import { failure, success } from '../../../foundation/base/index.ts';
import { polledEvents } from './polledEvents.ts';

test('results become events, and polling ends with the stream', async () => {
  const results = [success(1), success(1), failure('Away.'), success(1)];
  let polls = 0;
  const reader = polledEvents(async () => results[polls++] ?? success(2), 1).body!.getReader();
  const events: string[] = [];
  for (let i = 0; i < 5; i++)
    events.push(
      Buffer.from((await reader.read()).value!)
        .toString()
        .trim(),
    );
  expect(events).toEqual([
    'retry: 1000',
    'data: 1',
    'event: unchanged\ndata:',
    'event: problem\ndata: "Away."',
    'data: 1',
  ]);
  await reader.cancel();
  const atEnd = polls;
  await new Promise((resolve) => setTimeout(resolve, 10));
  expect(polls).toBe(atEnd);
});
