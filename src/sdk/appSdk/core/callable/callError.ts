import { utf8Length } from '../../../../foundation/base/index.ts';

/** The kinds are stored by their position, so new ones go at the end. */
export const callErrorKinds = [
  'invalid',
  'tooLarge',
  'overloaded',
  'cycle',
  'timeout',
  'unavailable',
  'unknown',
] as const;

/** A call failed for another reason than an exception of its handler. Only with `unknown` may it have taken effect. */
export class CallError extends Error {
  override readonly name = 'CallError';
  readonly kind: (typeof callErrorKinds)[number];

  constructor(kind: CallError['kind'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** Throws if an encoded value exceeds a limit. */
export function checkSize(encoded: string, bytesMax: number, subject: string): string {
  // No character takes more than three bytes.
  const bytes = 3 * encoded.length <= bytesMax ? encoded.length : utf8Length(encoded);
  if (bytes <= bytesMax) return encoded;

  const advice = 'Keep large data in keys of the store, or divide it among components';
  throw new CallError('tooLarge', `Cannot store ${subject}: ${bytes} bytes, and the limit is ${bytesMax}. ${advice}.`);
}
