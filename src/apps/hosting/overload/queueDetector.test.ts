import { expect, test } from 'vitest';
import { doubtResponses } from './limits.ts';
import { QueueDetector } from './queueDetector.ts';

test.for([
  ['once', 'suspected', (response) => response === 0],
  ['again and again', 'not suspected', (response) => response % 100 === 0],
])('if responses are out of turn %s, a queue is %s', ([, verdict, isOutOfTurn]) => {
  const detector = new QueueDetector();
  detector.add(10, 0, 0, false);
  detector.skip(4_000);
  detector.unanswered = 400;

  const suspicions = Array.from({ length: 2 * doubtResponses }, (_, response) =>
    detector.add(4_000, 400, isOutOfTurn(response) ? 100 : 400, true),
  );
  expect(suspicions.some(Boolean) ? 'suspected' : 'not suspected').toBe(verdict);
});
