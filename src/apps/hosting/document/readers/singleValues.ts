import type { Notation } from '../../../../management/autopilot/document/index.ts';
import type { Advice } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';
import { commandLengthMax } from '../limits.ts';

export const singleValueAdvice = 'Write a single value.';

type Reader<Target> = (value: FieldValue, target: Target) => Advice;

/** Returns the reader of a shell command. */
export function commandInto<Name extends string>(field: Name): Reader<Record<Name, string>> {
  return ({ text }, target) => {
    if (!text) return singleValueAdvice;
    if (text.length > commandLengthMax) return `Use at most ${commandLengthMax} characters.`;

    target[field] = text;
    return undefined;
  };
}

/** Returns the reader of a number with a unit. */
export function amountInto<Name extends string>(
  field: Name,
  notation: Notation,
): Reader<{ [K in Name]?: number | undefined }> {
  return ({ text = '' }, target) => {
    const amount = notation.parse(text);
    if (amount === undefined) return `Use ${notation.allowed}.`;

    target[field] = Number(amount);
    return undefined;
  };
}

/** Returns the reader of a setting that has one value besides its default. */
export function wordInto<Name extends string>(field: Name, word: string): Reader<{ [K in Name]?: string | undefined }> {
  return ({ text }, target) => {
    if (text?.toLowerCase() !== word) return `Use ${word}, or remove the line.`;

    target[field] = word;
    return undefined;
  };
}
