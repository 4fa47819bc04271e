import { tokensMax } from '../limits.ts';
import { isSpace, readNumber } from '../runtime/numbers.ts';

export class SyntaxFailure {
  readonly line: number;
  readonly message: string;
  constructor(line: number, message: string) {
    this.line = line;
    this.message = message;
  }
}

export interface Token {
  /** `<name>`, `<string>`, `<number>`, `<eof>`, or the keyword or symbol itself. */
  readonly type: string;
  /** The token as error messages show it. */
  readonly text: string;
  readonly value: string | number | undefined;
  /** The line on which the token ends. */
  readonly line: number;
}

const keywords = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(
    ' ',
  ),
);
const escapes = new Map([...'abfnrtv'].map((letter, at) => [letter, '\x07\b\f\n\r\t\v'[at]!]));
const name = /[A-Za-z_]\w*/y;
const numeral = /\.?\d[\d.]*(?:[Ee][+-]?)?\w*/y;
const symbol = /\.{1,3}|[=~<>]=|[\s\S]/y;
const longBracket = /\[=*/y;
const restOfLine = /[^\r\n]*/y;
const plainText = /[^\\\r\n'"]*/y;
const decimalEscape = /\d{1,3}/y;
const lineBreak = /\r\n?|\n\r?/y;
const lineBreaks = /\r\n?|\n\r?/g;

/** Splits Lua 5.1 source into tokens. */
export class Lexer {
  private readonly source: string;
  private at = 0;
  private line = 1;
  private count = 0;

  constructor(source: string) {
    this.source = source;
  }

  next(): Token {
    if (++this.count > tokensMax) throw new SyntaxFailure(this.line, `chunk has more than ${tokensMax} tokens`);

    this.skipBlanks();
    const char = this.source[this.at];
    if (char === undefined) return this.token('<eof>');

    const word = this.take(name);
    if (word !== undefined) return this.token(keywords.has(word) ? word : '<name>', word);
    if (char === '"' || char === "'") return this.quoted(char);
    if (char === '[') return this.bracket();

    const digits = this.take(numeral);
    if (digits !== undefined) {
      const read = readNumber(digits);
      if (read?.[1] !== digits.length) this.fail('malformed number', digits);
      return this.token('<number>', digits, read[0]);
    }

    const code = char.charCodeAt(0);
    const text = this.take(symbol)!;
    return this.token(text, code < 32 || code === 127 ? `char(${code})` : text);
  }

  private token(type: string, text = type, value?: string | number): Token {
    return { type, text, value, line: this.line };
  }

  private fail(message: string, near: string): never {
    throw new SyntaxFailure(this.line, `${message} near '${near}'`);
  }

  private take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    if (!pattern.test(this.source)) return undefined;
    return this.source.slice(this.at, (this.at = pattern.lastIndex));
  }

  private takeLineBreak(): boolean {
    if (this.take(lineBreak) === undefined) return false;
    this.line++;
    return true;
  }

  private skipBlanks(): void {
    for (;;) {
      const code = this.source.charCodeAt(this.at);
      if (code === 10 || code === 13) this.takeLineBreak();
      else if (isSpace(code)) this.at++;
      else if (code === 45 && this.source[this.at + 1] === '-') {
        this.at += 2;
        const opening = this.take(longBracket);
        if (opening !== undefined && this.source[this.at] === '[') this.longText(opening, 'comment');
        else this.take(restOfLine);
      } else return;
    }
  }

  private bracket(): Token {
    const opening = this.take(longBracket)!;
    if (this.source[this.at] !== '[') {
      return opening === '[' ? this.token('[') : this.fail('invalid long string delimiter', opening);
    }
    const value = this.longText(opening, 'string');
    return this.token('<string>', `${opening}[${value}]${opening.slice(1)}]`, value);
  }

  private longText(opening: string, what: string): string {
    this.at++;
    this.takeLineBreak();

    const closing = `]${opening.slice(1)}]`;
    const end = this.source.indexOf(closing, this.at);
    const whole = this.source.slice(this.at, end < 0 ? undefined : end);
    const nested = opening === '[' ? whole.indexOf('[[') : -1;

    const text = (nested < 0 ? whole : whole.slice(0, nested)).replace(lineBreaks, () => {
      this.line++;
      return '\n';
    });

    if (nested >= 0) this.fail('nesting of [[...]] is deprecated', '[');
    if (end < 0) this.fail(`unfinished long ${what}`, '<eof>');
    this.at = end + closing.length;
    return text;
  }

  private quoted(quote: string): Token {
    let value = '';
    for (this.at++; ;) {
      value += this.take(plainText);
      const char = this.source[this.at++];
      if (char === quote) return this.token('<string>', quote + value + quote, value);
      if (char === undefined) this.fail('unfinished string', '<eof>');
      if (char === '\n' || char === '\r') this.fail('unfinished string', quote + value);
      value += char === '\\' ? this.escape(quote + value) : char;
    }
  }

  private escape(before: string): string {
    if (this.takeLineBreak()) return '\n';
    const digits = this.take(decimalEscape);
    if (Number(digits) > 255) this.fail('escape sequence too large', before);
    if (digits !== undefined) return String.fromCharCode(Number(digits));
    const char = this.source[this.at++] ?? '';
    return escapes.get(char) ?? char;
  }
}
