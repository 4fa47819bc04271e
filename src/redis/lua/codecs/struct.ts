import { failOnArgument, type Library, longAt, numberAt, textAt } from '../library/arguments.ts';
import { TextBuilder } from '../library/textBuilder.ts';
import { valuesMax } from '../limits.ts';
import { allocate, charge, fail } from '../runtime/run.ts';
import { type Results, toNumber, type Value } from '../runtime/values.ts';
import { floatBytes, floatOf, integerBytes, integerOf } from './binary.ts';

const fixedSizes = new Map(Object.entries({ b: 1, B: 1, h: 2, H: 2, l: 8, L: 8, T: 8, f: 4, d: 8, x: 1, s: 0 }));
const integerBytesMax = 32;

/** Reads a format item by item, with the sizes of x86-64. */
class Layout {
  private readonly format: string;
  private at = 0;
  private isBigEndian = false;
  private alignment = 1;
  /** The current item. */
  letter = '';
  size = 0;

  constructor(format: string) {
    this.format = format;
  }

  /** Moves to the next item that stands for data, and returns whether there is one. */
  next(): boolean {
    for (;;) {
      charge(10);
      const letter = (this.letter = this.format[this.at++] ?? '\0');
      if (letter === '\0') return false;

      const size = this.sizeOf(letter);
      if (size !== undefined) {
        this.size = size;
        return true;
      }

      if (letter === '<' || letter === '>') this.isBigEndian = letter === '>';
      else if (letter === '!') this.align(this.number(8));
      else if (letter !== ' ') failOnArgument(0, `invalid format option '${letter}'`);
    }
  }

  /** Returns the number of padding bytes before the current item. */
  padding(offset: number): number {
    if (this.size === 0 || this.letter === 'c') return 0;
    const unit = Math.min(this.size, this.alignment);
    return (unit - (offset & (unit - 1))) & (unit - 1);
  }

  /** Converts between the most significant byte first and the current byte order. */
  ordered(bytes: string): string {
    charge(4 * bytes.length);
    return this.isBigEndian ? bytes : [...bytes].reverse().join('');
  }

  private align(alignment: number): void {
    if (alignment === 0 || (alignment & (alignment - 1)) !== 0) fail(`alignment ${alignment} is not a power of 2`);
    this.alignment = alignment;
  }

  private sizeOf(letter: string): number | undefined {
    if (letter === 'c') return this.number(1);
    if (letter !== 'i' && letter !== 'I') return fixedSizes.get(letter);
    const size = this.number(4);
    return size > integerBytesMax ? fail(`integral size ${size} is larger than limit of ${integerBytesMax}`) : size;
  }

  private number(fallback: number): number {
    let value: number | undefined;
    for (; /\d/.test(this.format.charAt(this.at)); this.at++) {
      charge(10);
      value = (value ?? 0) * 10 + Number(this.format[this.at]);
      if (value >= 2 ** 31) fail('integral size overflow');
    }
    return value ?? fallback;
  }
}

function pack(...given: Value[]): string {
  const layout = new Layout(textAt(given, 0));
  // Redis reports a missing value as nil.
  const args = [...given, undefined];
  const out = new TextBuilder();

  for (let at = 1; layout.next();) {
    const { letter, size } = layout;
    out.add('\0'.repeat(layout.padding(out.length)));
    if (letter === 'x') out.addByte(0);
    else if (letter === 's') out.add(`${textAt(args, at++)}\0`);
    else if (letter === 'c') {
      const text = textAt(args, at++);
      if (text.length < size) failOnArgument(at, 'string too short');
      out.add(size === 0 ? text : text.slice(0, size));
    } else
      out.add(
        layout.ordered((letter === 'f' || letter === 'd' ? floatBytes : integerBytes)(numberAt(args, at++), size)),
      );
  }

  return out.text();
}

function unpack(...args: Value[]): Results {
  const layout = new Layout(textAt(args, 0));
  const data = textAt(args, 1);
  let at = longAt(args, 2, 1) - 1;
  if (at === -1) failOnArgument(2, 'offset must be 1 or greater');

  const take = (size: number): string => {
    if (!(at >= 0 && size >= 0 && at + size <= data.length)) failOnArgument(1, 'data string too short');
    allocate(32);
    return data.slice(at, (at += size));
  };

  const values: Value[] = [];
  while (layout.next()) {
    const { letter, size } = layout;
    at += layout.padding(at);

    const bytes = take(size);
    if (values.length >= valuesMax - 4) fail('stack overflow (too many results)');
    if (letter === 's') {
      const end = data.indexOf('\0', at);
      charge(((end < 0 ? data.length : end) - at) >> 3);
      values.push(end < 0 ? fail('unfinished string in data') : take(end + 1 - at).slice(0, -1));
    } else if (letter === 'c') {
      values.push(
        size > 0 ? bytes : take(Math.trunc(toNumber(values.pop()) ?? fail("format 'c0' needs a previous size"))),
      );
    } else if (letter === 'f' || letter === 'd') values.push(floatOf(layout.ordered(bytes)));
    else if (letter !== 'x') values.push(integerOf(layout.ordered(bytes), letter >= 'a'));
  }

  return [...values, at + 1];
}

function size(...args: Value[]): number {
  const layout = new Layout(textAt(args, 0));
  let total = 0;
  while (layout.next()) {
    if (layout.letter === 's') failOnArgument(0, "option 's' has no fixed size");
    if (layout.letter === 'c' && layout.size === 0) failOnArgument(0, "option 'c0' has no fixed size");
    total += layout.padding(total) + layout.size;
  }
  return total;
}

export const structLibrary: Library = { pack, unpack, size };
