import { formatFloat, isNegative, toLong } from '../runtime/numbers.ts';
import { charge, fail } from '../runtime/run.ts';
import { untilZero, type Value } from '../runtime/values.ts';
import { type Arguments, failOnArgument, numberAt, textAt } from './arguments.ts';
import { TextBuilder } from './textBuilder.ts';

interface Directive {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  readonly letter: string;
}

const directivePattern = /([-+ #0]{0,6})(\d{0,2})(?:\.(\d{0,2}))?([\s\S]?)/y;
const quotedBytes = new Map(Object.entries({ '"': '\\"', '\\': '\\\\', '\n': '\\\n', '\r': '\\r', '\0': '\\000' }));

function pad({ flags, width }: Directive, prefix: string, body: string, canUseZeros: boolean): string {
  if (flags.includes('-')) return (prefix + body).padEnd(width);
  if (canUseZeros && flags.includes('0')) return prefix + body.padStart(width - prefix.length, '0');
  return (prefix + body).padStart(width);
}

function signOf(isMinus: boolean, flags: string): string {
  if (isMinus) return '-';
  return flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
}

/** Converts like a C cast to an unsigned integer of 64 bits on x86. */
export function toUnsigned(value: number): bigint {
  if (value >= 2 ** 64) return 0n;
  return BigInt.asUintN(64, BigInt(value >= 2 ** 63 ? value : toLong(value)));
}

function integer(directive: Directive, value: number): string {
  const { flags, precision, letter } = directive;
  const isSigned = letter === 'd' || letter === 'i';
  const whole = isSigned ? BigInt(toLong(value)) : toUnsigned(value);
  const radix = letter === 'o' ? 8 : letter === 'x' || letter === 'X' ? 16 : 10;
  let digits = whole === 0n ? '' : (whole < 0n ? -whole : whole).toString(radix);
  digits = digits.padStart(precision ?? 1, '0');

  let prefix = isSigned ? signOf(whole < 0n, flags) : '';
  if (flags.includes('#') && radix === 8 && digits[0] !== '0') digits = `0${digits}`;
  if (flags.includes('#') && radix === 16 && whole !== 0n) prefix = '0x';
  return pad(directive, prefix, digits, precision === undefined);
}

function float(directive: Directive, value: number): string {
  const { flags, precision, letter } = directive;
  const sign = signOf(isNegative(value), flags);
  if (!Number.isFinite(value)) return pad(directive, sign, Number.isNaN(value) ? 'nan' : 'inf', false);
  return pad(
    directive,
    sign,
    formatFloat(Math.abs(value), letter.toLowerCase(), precision ?? 6, flags.includes('#')),
    true,
  );
}

function addDirective(out: TextBuilder, directive: Directive, args: Arguments, at: number): void {
  const { letter, precision } = directive;
  if (letter === 'q') {
    const text = textAt(args, at);
    out.add('"');
    for (const char of text) out.add(quotedBytes.get(char) ?? char);
    out.add('"');
  } else if (letter === 's') {
    const text = textAt(args, at);
    const isWhole = precision === undefined && text.length >= 100;
    out.add(isWhole ? text : pad(directive, '', untilZero(text.slice(0, precision)), false));
  } else if (letter === 'c') {
    const value = numberAt(args, at);
    out.add(untilZero(pad(directive, '', String.fromCharCode(Math.abs(value) < 2 ** 31 ? value & 255 : 0), false)));
  } else if (letter !== '' && 'diouxXeEfgG'.includes(letter)) {
    const text = ('eEfgG'.includes(letter) ? float : integer)(directive, numberAt(args, at));
    out.add(letter < 'a' ? text.toUpperCase() : text);
  } else fail(`invalid option '%${untilZero(letter)}' to 'format'`);
}

/** `string.format`. */
export function format(...args: Value[]): string {
  const template = textAt(args, 0);
  const out = new TextBuilder();
  for (let from = 0, argument = 0; ;) {
    const at = template.indexOf('%', from);
    out.add(template.slice(from, at < 0 ? undefined : at));
    if (at < 0) return out.text();
    if (template[at + 1] === '%') {
      out.add('%');
      from = at + 2;
      continue;
    }

    charge(80);
    if (++argument >= args.length) failOnArgument(argument, 'no value');
    directivePattern.lastIndex = at + 1;

    const [whole, flags = '', width, precision, letter = ''] = directivePattern.exec(template)!;
    if (flags.length > 5) fail('invalid format (repeated flags)');
    if (letter >= '0' && letter <= '9') fail('invalid format (width or precision too long)');

    const digits = precision === undefined ? undefined : Number(precision);
    addDirective(out, { flags, width: Number(width), precision: digits, letter }, args, argument);
    from = at + 1 + whole.length;
  }
}
