import { capturesMax, nestingLevelsMax } from '../limits.ts';
import { isSpace } from '../runtime/numbers.ts';
import { charge, fail, partOf, tooDeep } from '../runtime/run.ts';
import { untilZero, type Value } from '../runtime/values.ts';

/** Lengths of captures that have no text. */
const unfinished = -1;
const positionOnly = -2;
const percent = 37;

const isLetter = (code: number): boolean => (code | 32) >= 97 && (code | 32) <= 122;
const isDigit = (code: number): boolean => code >= 48 && code <= 57;

/** Whether a byte is in the class `%letter`. Any other escaped byte stands for itself. */
function isInClass(code: number, letter: number): boolean {
  const isPositive = letter >= 97;
  switch (isLetter(letter) ? String.fromCharCode(letter | 32) : '') {
    case 'a':
      return isLetter(code) === isPositive;
    case 'c':
      return (code < 32 || code === 127) === isPositive;
    case 'd':
      return isDigit(code) === isPositive;
    case 'l':
      return (code >= 97 && code <= 122) === isPositive;
    case 'p':
      return (code > 32 && code < 127 && !isLetter(code) && !isDigit(code)) === isPositive;
    case 's':
      return isSpace(code) === isPositive;
    case 'u':
      return (code >= 65 && code <= 90) === isPositive;
    case 'w':
      return (isLetter(code) || isDigit(code)) === isPositive;
    case 'x':
      return (isDigit(code) || ((code | 32) >= 97 && (code | 32) <= 102)) === isPositive;
    case 'z':
      return (code === 0) === isPositive;
    default:
      return code === letter;
  }
}

/** Matches a Lua pattern by backtracking. `s` is an offset in the subject, `p` one in the pattern, -1 no match. */
export class Matcher {
  private readonly subject: string;
  private readonly pattern: string;
  private readonly starts: number[] = [];
  private readonly lengths: number[] = [];
  private count = 0;
  private depth = 0;
  /** Whether the pattern began with `^`. */
  readonly isAnchored: boolean;

  constructor(subject: string, pattern: string, canAnchor: boolean) {
    charge(20 + (pattern.length >> 4));
    this.subject = subject;
    this.isAnchored = canAnchor && pattern[0] === '^';
    this.pattern = untilZero(this.isAnchored ? pattern.slice(1) : pattern);
  }

  /** Returns the end of a match that starts at `s`, or -1. */
  matchAt(s: number): number {
    this.count = this.depth = 0;
    return this.match(s, 0);
  }

  /** Returns a capture of the last match. Without captures, the first one is the whole match. */
  capture(at: number, start: number, end: number): Value {
    if (at >= this.count) return at === 0 ? this.slice(start, end) : fail('invalid capture index');
    const from = this.starts[at]!;
    const length = this.lengths[at]!;
    if (length === unfinished) fail('unfinished capture');
    return length === positionOnly ? from + 1 : this.slice(from, from + length);
  }

  captures(start: number, end: number, least: 0 | 1): Value[] {
    const values: Value[] = [];
    for (let at = 0; at < Math.max(this.count, least); at++) values.push(this.capture(at, start, end));
    return values;
  }

  private slice(start: number, end: number): string {
    return partOf(this.subject, start, end);
  }

  private match(s: number, p: number): number {
    if (++this.depth > nestingLevelsMax) throw tooDeep();
    const end = this.matchItems(s, p);
    this.depth--;
    return end;
  }

  private matchItems(start: number, from: number): number {
    const { pattern, subject } = this;
    let s = start;
    for (let p = from; s >= 0;) {
      charge(10);
      if (p >= pattern.length) return s;

      const char = pattern[p];
      if (char === '(')
        return pattern[p + 1] === ')' ? this.open(s, p + 2, positionOnly) : this.open(s, p + 1, unfinished);
      if (char === ')') return this.close(s, p + 1);
      if (char === '$' && p + 1 === pattern.length) return s === subject.length ? s : -1;

      const escaped = char === '%' ? pattern.charAt(p + 1) : '';
      if (escaped === 'b') {
        s = this.balanced(s, p + 2);
        p = p + 4;
      } else if (escaped === 'f') [s, p] = this.frontier(s, p + 2);
      else if (escaped >= '0' && escaped <= '9') {
        s = this.repeated(s, Number(escaped) - 1);
        p = p + 2;
      } else {
        const end = this.itemEnd(p);
        const suffix = pattern[end];
        if (suffix === '*' || suffix === '+') return this.longest(s, p, end, suffix === '+' ? 1 : 0);
        if (suffix === '-') return this.shortest(s, p, end);

        const isMatch = this.isItemAt(s, p, end);
        const withItem = suffix === '?' && isMatch ? this.match(s + 1, end + 1) : -1;
        if (withItem >= 0) return withItem;

        if (suffix !== '?') s = isMatch ? s + 1 : -1;
        p = suffix === '?' ? end + 1 : end;
      }
    }
    return -1;
  }

  private itemEnd(p: number): number {
    const { pattern } = this;
    if (pattern[p] === '%') return p + 1 < pattern.length ? p + 2 : fail("malformed pattern (ends with '%')");
    if (pattern[p] !== '[') return p + 1;

    let at = pattern[p + 1] === '^' ? p + 2 : p + 1;
    do {
      charge(1);
      if (at >= pattern.length) fail("malformed pattern (missing ']')");
      at += pattern[at] === '%' ? 2 : 1;
    } while (pattern[at] !== ']');

    return at + 1;
  }

  private isItemAt(s: number, p: number, end: number): boolean {
    if (s >= this.subject.length) return false;
    charge(4);
    const code = this.subject.charCodeAt(s);
    const item = this.pattern[p];
    if (item === '%') return isInClass(code, this.pattern.charCodeAt(p + 1));
    return item === '[' ? this.isInSet(code, p, end - 1) : item === '.' || this.pattern.charCodeAt(p) === code;
  }

  private isInSet(code: number, p: number, last: number): boolean {
    const { pattern } = this;
    const isPositive = pattern[p + 1] !== '^';
    for (let at = isPositive ? p + 1 : p + 2; at < last; at++) {
      charge(1);
      const low = pattern.charCodeAt(at);
      if (low === percent) {
        if (isInClass(code, pattern.charCodeAt(++at))) return isPositive;
        continue;
      }

      if (pattern[at + 1] === '-' && at + 2 < last) at += 2;
      if (low <= code && code <= pattern.charCodeAt(at)) return isPositive;
    }
    return !isPositive;
  }

  private longest(s: number, p: number, end: number, least: number): number {
    let count = 0;
    while (this.isItemAt(s + count, p, end)) count++;
    for (; count >= least; count--) {
      const matched = this.match(s + count, end + 1);
      if (matched >= 0) return matched;
    }
    return -1;
  }

  private shortest(s: number, p: number, end: number): number {
    for (let at = s; ; at++) {
      const matched = this.match(at, end + 1);
      if (matched >= 0 || !this.isItemAt(at, p, end)) return matched;
    }
  }

  private open(s: number, p: number, length: number): number {
    if (this.count >= capturesMax) fail('too many captures');
    this.starts[this.count] = s;
    this.lengths[this.count++] = length;
    const matched = this.match(s, p);
    if (matched < 0) this.count--;
    return matched;
  }

  private close(s: number, p: number): number {
    const at = this.count === 0 ? -1 : this.lengths.lastIndexOf(unfinished, this.count - 1);
    if (at < 0) fail('invalid pattern capture');
    this.lengths[at] = s - this.starts[at]!;
    const matched = this.match(s, p);
    if (matched < 0) this.lengths[at] = unfinished;
    return matched;
  }

  private balanced(s: number, p: number): number {
    const { pattern, subject } = this;
    if (p + 1 >= pattern.length) fail('unbalanced pattern');
    if (subject[s] !== pattern[p]) return -1;

    for (let at = s + 1, open = 1; at < subject.length; at++) {
      charge(2);
      if (subject[at] === pattern[p + 1]) open--;
      else if (subject[at] === pattern[p]) open++;
      if (open === 0) return at + 1;
    }

    return -1;
  }

  private frontier(s: number, p: number): [s: number, p: number] {
    if (this.pattern[p] !== '[') fail("missing '[' after '%f' in pattern");
    const end = this.itemEnd(p);
    const isInside = (at: number): boolean => this.isInSet(this.subject.charCodeAt(at) || 0, p, end - 1);
    return [!isInside(s - 1) && isInside(s) ? s : -1, end];
  }

  private repeated(s: number, at: number): number {
    if (at < 0 || at >= this.count || this.lengths[at] === unfinished) fail('invalid capture index');
    const from = this.starts[at]!;
    const length = this.lengths[at]!;
    if (length === positionOnly || s + length > this.subject.length) return -1;
    charge(4 + (length >> 3));
    return this.subject.slice(s, s + length) === this.subject.slice(from, from + length) ? s + length : -1;
  }
}
