import { reasonLengthMax } from './limits.ts';

/** A reason may quote the output of a program, and is printed in terminals. */
export function asLine(text: string): string {
  return text
    .slice(0, reasonLengthMax)
    .replace(/[\s\p{Cc}\p{Cf}]+/gu, ' ')
    .replace(/[. ]+$/, '');
}
