import type { Key } from '../../../foundation/base/index.ts';
import { patternBytesMax } from '../limits.ts';

const star = 0x2a;
const question = 0x3f;
const openBracket = 0x5b;
const closeBracket = 0x5d;
const backslash = 0x5c;
const caret = 0x5e;
const dash = 0x2d;

/** The steps of a pattern besides literal bytes: any byte (`?`), and from `firstClass` on the character classes. */
const anyByte = 0x100;
const firstClass = 0x101;
/** A class has one bit for each byte, in this many 32-bit numbers. */
const classWords = 8;

/**
 * One step of a pattern. A number matches one byte. A text matches any bytes that end in it (`*` and the literal after
 * it).
 */
type Step = number | Key;

/**
 * A pattern as in KEYS and SCAN: `*`, `?`, `[abc]`, `[^a-z]`, and `\` before a literal byte. Matching takes at most the
 * product of both lengths in steps, whatever the pattern, because only the last `*` is ever retried.
 */
export class Glob {
  readonly #steps: readonly Step[];
  readonly #classes: Uint32Array;
  /** The bytes that every match begins with. */
  readonly prefix: Key;

  /** Parses a pattern of a client. Returns undefined if it is longer than `patternBytesMax`. */
  static of(pattern: Key): Glob | undefined {
    return pattern.length > patternBytesMax ? undefined : new Glob(pattern);
  }

  constructor(pattern: Key) {
    const classes: number[] = [];
    this.#steps = parseGlob(pattern, classes);
    this.#classes = Uint32Array.from(classes);
    this.prefix = literalPrefix(pattern);
  }

  matches(key: Key): boolean {
    const steps = this.#steps;
    let step = 0;
    let at = 0;
    let lastAny = -1;
    let resumeAt = 0;

    for (;;) {
      const wanted = steps[step];
      if (typeof wanted === 'string') {
        lastAny = step;
        resumeAt = at;
      } else if (at === key.length) {
        return wanted === undefined;
      } else if (wanted !== undefined && this.#isMet(wanted, key.charCodeAt(at))) {
        step++;
        at++;
        continue;
      } else if (lastAny < 0) {
        return false;
      } else {
        resumeAt++;
      }

      const text = steps[lastAny] as Key;
      if (lastAny === steps.length - 1) return resumeAt + text.length <= key.length && key.endsWith(text);

      resumeAt = key.indexOf(text, resumeAt);
      if (resumeAt < 0) return false;

      step = lastAny + 1;
      at = resumeAt + text.length;
    }
  }

  #isMet(wanted: number, byte: number): boolean {
    if (wanted < firstClass) return wanted === byte || wanted === anyByte;
    const word = this.#classes[classWords * (wanted - firstClass) + (byte >>> 5)]!;
    return ((word >>> (byte & 31)) & 1) === 1;
  }
}

function parseGlob(pattern: Key, classes: number[]): Step[] {
  const steps: Step[] = [];
  let at = 0;
  while (at < pattern.length) {
    const code = pattern.charCodeAt(at);
    if (code === star) {
      if (steps.at(-1) !== '') steps.push('');
      at++;
    } else if (code === question) {
      steps.push(anyByte);
      at++;
    } else if (code === openBracket) {
      steps.push(firstClass + classes.length / classWords);
      at = parseClass(pattern, at + 1, classes);
    } else {
      if (code === backslash && at + 1 < pattern.length) at++;
      const last = steps.at(-1);
      if (typeof last === 'string') steps[steps.length - 1] = last + pattern[at]!;
      else steps.push(pattern.charCodeAt(at));
      at++;
    }
  }
  return steps;
}

/** Reads a class up to its `]`, or to the end if there is none. Returns where it stopped. */
function parseClass(pattern: Key, from: number, classes: number[]): number {
  const isNegated = pattern.charCodeAt(from) === caret;
  const members = new Uint32Array(classWords);
  let at = isNegated ? from + 1 : from;
  while (at < pattern.length && pattern.charCodeAt(at) !== closeBracket) {
    const code = pattern.charCodeAt(at);
    if (code === backslash && at + 1 < pattern.length) {
      addBytes(members, pattern.charCodeAt(at + 1), pattern.charCodeAt(at + 1));
      at += 2;
    } else if (pattern.charCodeAt(at + 1) === dash && at + 2 < pattern.length) {
      addBytes(members, code, pattern.charCodeAt(at + 2));
      at += 3;
    } else {
      addBytes(members, code, code);
      at++;
    }
  }

  for (const word of members) classes.push(isNegated ? ~word : word);
  return at + 1;
}

/** Adds all bytes between the two, in either order. */
function addBytes(members: Uint32Array, a: number, b: number): void {
  for (let byte = Math.min(a, b); byte <= Math.max(a, b); byte++) members[byte >>> 5]! |= 1 << (byte & 31);
}

function literalPrefix(pattern: Key): Key {
  let prefix = '';
  for (let at = 0; at < pattern.length; at++) {
    const code = pattern.charCodeAt(at);
    if (code === star || code === question || code === openBracket) return prefix;
    if (code === backslash && at + 1 < pattern.length) at++;
    prefix += pattern[at];
  }
  return prefix;
}
