import type { Random } from '../../../src/foundation/base/index.ts';

/**
 * Makes random requests, with keys on both sides of `m`. A request is a line of words, or several lines for a MULTI.
 * Within a word, `<N>` stands for N bytes, of which each has the same value in all words. `<sp>` is a space, and
 * `<nl>` a line end.
 */
export type Family = (random: Random) => () => string;

export function toolsOf(random: Random) {
  const one = (words: string): string => random.pick(words.split('|'));
  return {
    one,
    int: (low: number, high: number): number => low + random.below(high - low + 1),
    maybe: (words: string, probability = 0.4): string => (random.chance(probability) ? words : ''),
    some: (max: number, make: () => string): string => Array.from({ length: 1 + random.below(max) }, make).join(' '),
    either:
      (...makers: (() => string)[]) =>
      (): string =>
        random.pick(makers)(),
  };
}
