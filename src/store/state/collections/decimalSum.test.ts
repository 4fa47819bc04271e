import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { levelFor, textOfBytes } from '../../../foundation/base/index.ts';
import type { Command } from '../../command/index.ts';

const commands: readonly ((by: string) => Command)[] = [
  (by) => ({ kind: 'incrementDecimal', key: 'f', by }),
  (by) => ({ kind: 'collectionEdit', key: 'h', of: 'hash', does: { kind: 'incrementDecimal', name: 'f', by } }),
];

function sums(level: number, commandOf: (by: string) => Command, number: string): string[] {
  const cell = new LoggedState().raise(level);
  const answers = [number, `-${number}`].map((by) => cell.run(commandOf(by)));
  return answers.map((answer) => (answer.kind === 'value' ? textOfBytes(answer.value) : answer.kind));
}

test.each(commands)('a number with 18 decimals and its negative add up to 0', (commandOf) => {
  expect(sums(levelFor.evenRounding, commandOf, '0.024390243902439025')).toEqual(['0.02439024390243902', '0']);
  expect(sums(levelFor.evenRounding, commandOf, '0.024390243902439035')).toEqual(['0.02439024390243904', '0']);
});

test.each(commands)('UP-3: below that feature level a half is rounded up', (commandOf) => {
  const released = ['0.02439024390243903', '0.00000000000000001'];
  expect(sums(levelFor.evenRounding - 1, commandOf, '0.024390243902439025')).toEqual(released);
});
