import { expect, test } from 'vitest';
import { patienceMsMax, patienceMsMin } from '../limits.ts';
import { ObservedPeer } from './observedPeer.ts';
import { isGone, isSilent, isThere } from './reports.ts';

const healthy = 12;

/** A subject that has answered for a while, after `answerMs` each time. */
function edge(answerMs = 1): ObservedPeer {
  const made = new ObservedPeer(7);
  for (let i = 0; i < healthy; i++) made.answered(answerMs);
  return made;
}

function miss(subject: ObservedPeer, times: number): void {
  for (let i = 0; i < times; i++) {
    subject.missed();
    for (let helper = 0; helper < 3; helper++) subject.helperAnswered(false);
    subject.silent(1_000);
  }
}

test('the timeout follows the measured round trips, within its limits', () => {
  expect(new ObservedPeer(7).timeoutMs).toBe(patienceMsMin * 2);
  expect(edge(1).timeoutMs).toBe(patienceMsMin);
  expect(edge(400).timeoutMs).toBeGreaterThan(400);
  expect(edge(60_000).timeoutMs).toBe(patienceMsMax);
});

test('a silent subject counts as alive again with its first answer, however long it was paused', () => {
  const subject = edge();
  miss(subject, 11);
  expect(subject.finding).toBe(isSilent);
  subject.end();
  expect(subject.finding).toBe(isGone);
  subject.answered(1);
  subject.judgeLosses();
  expect(subject.finding).toBe(isThere);
});

test('a subject that answers only now and then counts as gone, even right after an answer, until it answers repeatedly', () => {
  const subject = edge();
  for (const misses of [5, 5]) {
    miss(subject, misses);
    subject.answered(1);
  }
  subject.judgeLosses();
  expect(subject.finding).toBe(isGone);
  for (let i = 0; i < healthy; i++) subject.answered(1);
  subject.judgeLosses();
  expect(subject.finding).toBe(isThere);
});

test('if helpers reach the subject, the link is to blame', () => {
  const subject = edge();
  for (let i = 0; i < 10; i++) {
    subject.missed();
    subject.helperAnswered(true);
    if (i === 4) subject.answered(1);
  }
  subject.judgeLosses();
  expect(subject.finding).toBe(isThere);
});
