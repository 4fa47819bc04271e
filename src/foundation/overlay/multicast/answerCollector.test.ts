import { expect, test } from 'vitest';
import { keyAfter } from '../../base/index.ts';
import { AnswerCollector } from './answerCollector.ts';

const to = { id: 'm', address: 'm:1' };
const keys = [{ from: 'a', to: 'z' }];

test('only the keys that a peer reports as covered count as covered', () => {
  const finished: AnswerCollector[] = [];
  const answerCollector = new AnswerCollector((one) => finished.push(one));
  answerCollector.expect(1, { to, keys, limit: 'z', isLimitTold: true });
  answerCollector.closeOwn([{ from: 'A', to: 'B' }], []);
  expect(finished).toEqual([]);
  answerCollector.close(1, [{ from: 'a', to: keyAfter('m') }], []);
  expect(finished).toEqual([answerCollector]);
  expect(answerCollector.covered).toEqual([
    { from: 'A', to: 'B' },
    { from: 'a', to: keyAfter('m') },
  ]);
});

test('at the timeout the answers so far are the result, and it ends only once', () => {
  let ends = 0;
  const answerCollector = new AnswerCollector(() => ends++);
  answerCollector.expect(1, { to, keys, limit: undefined, isLimitTold: true });
  answerCollector.closeOwn([], []);
  answerCollector.end();
  answerCollector.close(1, keys, []);
  expect(ends).toBe(1);
});
