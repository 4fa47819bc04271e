import { expect, test } from 'vitest';
import { Digests } from '../digests.ts';
import { isGone, isSilent, isThere, Reports } from './reports.ts';

const subject = 7;

function reports(): Reports {
  return new Reports(new Digests());
}

test('a withdrawn finding stays withdrawn, in whatever order and however often the reports arrive', () => {
  const observer = reports();
  const sent = ([isSilent, isGone, isThere] as const).map((finding) => {
    expect(observer.say(subject, 1, 3, finding)).toBe(true);
    return observer.report(subject)!;
  });
  for (const order of [
    [0, 1, 2],
    [2, 1, 0],
    [1, 2, 0, 1, 0],
  ]) {
    const other = reports();
    for (const i of order) other.merge(sent[i]!);
    expect(other.finding(subject, 3)).toBe(isThere);
    expect(other.generations).toEqual([]);
    expect(other.report(subject)).toEqual(observer.report(subject));
  }
});

test('a report is new only once', () => {
  const observer = reports();
  const other = reports();
  observer.say(subject, 1, 0, isGone);
  expect(other.merge(observer.report(subject)!)).toBe(true);
  expect(other.merge(observer.report(subject)!)).toBe(false);
});

test('two observers that report at the same time both count', () => {
  const one = reports();
  const two = reports();
  one.say(subject, 1, 0, isSilent);
  two.say(subject, 1, 1, isGone);
  one.merge(two.report(subject)!);
  two.merge(one.report(subject)!);
  expect([one.finding(subject, 0), one.finding(subject, 1)]).toEqual([isSilent, isGone]);
  expect([two.finding(subject, 0), two.finding(subject, 1)]).toEqual([isSilent, isGone]);
});

test('when the generation of an observer ends, its findings end too, and a report without findings is removed', () => {
  const digests = new Digests();
  const known = new Reports(digests);
  known.say(subject, 1, 0, isSilent);
  known.say(subject, 1, 1, isGone);
  known.end(0);
  expect([known.finding(subject, 0), known.finding(subject, 1)]).toEqual([isThere, isGone]);
  known.end(1);
  expect([known.report(subject), digests.digest]).toEqual([undefined, 0]);
});

test('a new revision of the subject clears the findings, and old reports are ignored', () => {
  const observer = reports();
  observer.say(subject, 1, 0, isGone);
  const old = observer.report(subject)!;
  expect(observer.clearOlder(subject, 2)).toBe(true);
  observer.say(subject, 2, 1, isSilent);
  expect(observer.merge(old)).toBe(false);
  expect([observer.finding(subject, 0), observer.finding(subject, 1)]).toEqual([isThere, isSilent]);
});

test('MEM-7: equal reports have equal digests, and removed reports leave no trace in them', () => {
  const one = new Digests();
  const two = new Digests();
  const left = new Reports(one);
  const right = new Reports(two);
  left.say(subject, 1, 0, isSilent);
  left.say(subject, 1, 2, isGone);
  right.merge(left.report(subject)!);
  expect(two.digests).toEqual(one.digests);
  expect(one.different(two.digests)).toEqual([]);
  left.forget(subject);
  expect(one.digest).toBe(0);
});
