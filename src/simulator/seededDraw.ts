import { Random } from '../foundation/base/index.ts';

/**
 * A number in [0, 1) that follows from a seed and a word (FNV-1a, mixed). Adding a draw changes no other draw of the
 * seed.
 */
export function seededDraw(seed: number, word: string): number {
  let hash = (0x811c9dc5 ^ seed) >>> 0;
  for (let i = 0; i < word.length; i++) hash = Math.imul(hash ^ word.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  hash = Math.imul(hash ^ (hash >>> 12), 0x297a2d39);
  return ((hash ^ (hash >>> 15)) >>> 0) / 0x1_0000_0000;
}

/** A generator that follows from a seed and a constant. Its draws change no other draw of the seed. */
export function seededRandom(seed: number, salt: number): Random {
  return new Random(Math.imul(seed, salt) >>> 0);
}
