import { type Bytes, bytesOfText, type Key, levelFor, textOfBytes } from '../../../foundation/base/index.ts';
import { addDecimals, digitsMax, isDecimal, type SimpleAnswer } from '../../command/index.ts';

/** The sum of a value (or nothing) and a decimal number: a `value`, or an error. */
export function decimalSum(before: Bytes | undefined, by: Key, level: number): SimpleAnswer {
  // A longer text is not a number, and decoding all of it would take long.
  const old = before === undefined ? '0' : textOfBytes(before.subarray(0, digitsMax + 1));
  const sum = addDecimals(old, by, level >= levelFor.evenRounding ? 'even' : 'up');
  if (sum === 'tooLarge') return { kind: 'error', problem: 'overflow', text: 'the sum takes too many digits' };
  if (sum !== undefined) return { kind: 'value', value: bytesOfText(sum), version: 0, expiresAtMs: undefined };
  const text = `the ${isDecimal(old) ? 'number to add' : 'value'} is no decimal number`;
  return { kind: 'error', problem: 'notADecimal', text };
}
