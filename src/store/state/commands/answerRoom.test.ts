import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import { valueBytesMax } from '../limits.ts';

const read = { kind: 'getMany', keys: Array(5).fill('k') };

function withLargeValue(level) {
  const cell = new LoggedState().raise(level);
  cell.run({ kind: 'overwrite', key: 'k', offset: valueBytesMax - 1, value: new Uint8Array(1) });
  return cell;
}

test('UP-3: below its feature level an answer must fit a message', () => {
  expect(withLargeValue(levelFor.largeAnswers - 1).run(read).text).toBe('the answer is larger than 12582912 bytes');
});

test('TX-30: an entry takes a limited size of results, and sessions keep no large one', () => {
  const cell = withLargeValue(levelFor.largeAnswers);
  const operations = [10, 11, 12].map((sequence) => ({ sequence, command: read }));
  const apply = () => cell.apply(operations).map(({ kind }) => kind);

  expect(apply()).toEqual(['done', 'done', 'locked']);
  expect(apply()).toEqual(['forgotten', 'forgotten', 'done']);
});
