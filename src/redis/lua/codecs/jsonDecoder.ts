import { TextBuilder } from '../library/textBuilder.ts';
import { nestingLevelsMax } from '../limits.ts';
import { readNumber } from '../runtime/numbers.ts';
import { allocate, charge, fail, tooDeep } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import { jsonNull, type Value } from '../runtime/values.ts';
import type { JsonOptions } from './jsonOptions.ts';

/** Tokens have the names that the errors of `cjson` show. */
const punctuation = new Map(
  Object.entries({
    '{': 'T_OBJ_BEGIN',
    '}': 'T_OBJ_END',
    '[': 'T_ARR_BEGIN',
    ']': 'T_ARR_END',
    ':': 'T_COLON',
    ',': 'T_COMMA',
    '\0': 'T_END',
  }),
);
const words = [
  ['true', 'T_BOOLEAN', true],
  ['false', 'T_BOOLEAN', false],
  ['null', 'T_NULL', jsonNull],
] as const;
const escapes = new Map([...'"\\/bfnrt'].map((letter, at) => [letter, '"\\/\b\f\n\r\t'[at]!]));
const numeral = /[-+.\w]{1,2048}/y;
const beyondJson = /^(?:\+|-?(?:0[x\d]|inf|nan))/i;
const codePoint = /\\u(?:(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})|(?!d[89a-f])([\da-f]{4}))/iy;

function utf8Of(code: number): string {
  if (code < 0x80) return String.fromCharCode(code);
  const tail = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  let bytes = String.fromCharCode(((0xff80 >> tail) & 0xff) | (code >> (6 * tail)));
  for (let at = tail - 1; at >= 0; at--) bytes += String.fromCharCode(0x80 | ((code >> (6 * at)) & 0x3f));
  return bytes;
}

export function decodeJson(text: string, options: JsonOptions): Value {
  if (text.length >= 2 && (text[0] === '\0' || text[1] === '\0')) fail('JSON parser does not support UTF-16 or UTF-32');
  return new JsonDecoder(text, options).document();
}

class JsonDecoder {
  private readonly text: string;
  private readonly options: JsonOptions;
  private at = 0;
  /** The offset of the last token, and its value if it has one. */
  private start = 0;
  private scalar: Value;

  constructor(text: string, options: JsonOptions) {
    this.text = text;
    this.options = options;
  }

  document(): Value {
    const value = this.value(this.next(), 1);
    const token = this.next();
    return token === 'T_END' ? value : this.refuse('the end', token);
  }

  private refuse(expected: string, found: string): never {
    fail(`Expected ${expected} but found ${found} at character ${this.start + 1}`);
  }

  private value(token: string, level: number): Value {
    if (token !== 'T_OBJ_BEGIN' && token !== 'T_ARR_BEGIN') return this.scalar ?? this.refuse('value', token);
    if (level > this.options.decodeDepth)
      fail(`Found too many nested data structures (${level}) at character ${this.at}`);
    if (level > nestingLevelsMax) throw tooDeep();
    return token === 'T_OBJ_BEGIN' ? this.object(level) : this.array(level);
  }

  private object(level: number): Table {
    const table = new Table();
    let token = this.next();
    if (token === 'T_OBJ_END') return table;
    for (; ; token = this.next()) {
      const key = token === 'T_STRING' ? this.scalar : this.refuse('object key string', token);
      if ((token = this.next()) !== 'T_COLON') this.refuse('colon', token);
      table.set(key, this.value(this.next(), level + 1));
      if ((token = this.next()) === 'T_OBJ_END') return table;
      if (token !== 'T_COMMA') this.refuse('comma or object end', token);
    }
  }

  private array(level: number): Table {
    const table = new Table();
    let token = this.next();
    if (token === 'T_ARR_END') return table;
    for (let index = 1; ; token = this.next()) {
      table.set(index++, this.value(token, level + 1));
      if ((token = this.next()) === 'T_ARR_END') return table;
      if (token !== 'T_COMMA') this.refuse('comma or array end', token);
    }
  }

  /** Returns the name of the next token, or a description of what is invalid there. */
  private next(): string {
    const { text } = this;
    let char = text[this.at] ?? '\0';
    for (; char === ' ' || char === '\n' || char === '\t' || char === '\r'; char = text[++this.at] ?? '\0') charge(1);
    charge(10);
    this.start = this.at;
    this.scalar = undefined;
    if (char === '"') return this.string();

    const token = punctuation.get(char);
    if (token !== undefined) {
      this.at++;
      return token;
    }

    for (const [word, name, value] of words) {
      if (!text.startsWith(word, this.at)) continue;
      this.at += word.length;
      this.scalar = value;
      return name;
    }

    return this.number(char === '-' || (char >= '0' && char <= '9'));
  }

  private number(startsAsJson: boolean): string {
    numeral.lastIndex = this.at;
    const digits = numeral.exec(this.text)?.[0] ?? '';
    charge(50 + digits.length);

    const isBeyondJson = beyondJson.test(digits);
    const isAllowed = isBeyondJson ? this.options.decodesInvalid === true : startsAsJson;
    if (!isAllowed && !startsAsJson) return 'invalid token';

    const read = isAllowed ? readNumber(digits) : undefined;
    if (read === undefined) return 'invalid number';

    this.scalar = read[0];
    this.at += read[1];
    return 'T_NUMBER';
  }

  private string(): string {
    const { text } = this;
    let out: TextBuilder | undefined;
    let from = ++this.at;
    for (let char = text[from]; char !== '"'; char = text[this.at]) {
      charge(1);
      if (char === undefined || char === '\0') return this.invalid('unexpected end of string');
      if (char !== '\\') {
        this.at++;
        continue;
      }

      (out ??= new TextBuilder()).add(text.slice(from, this.at));
      const isUnicode = text[this.at + 1] === 'u';
      const bytes = isUnicode ? this.unicodeEscape() : escapes.get(text.charAt(this.at + 1));
      if (bytes === undefined) return this.invalid(isUnicode ? 'invalid unicode escape code' : 'invalid escape code');

      out.add(bytes);
      from = this.at = isUnicode ? codePoint.lastIndex : this.at + 2;
    }

    const last = text.slice(from, this.at++);
    allocate(32);
    out?.add(last);
    this.scalar = out?.text() ?? last;
    return 'T_STRING';
  }

  private unicodeEscape(): string | undefined {
    charge(40);
    codePoint.lastIndex = this.at;
    const match = codePoint.exec(this.text);
    if (match === null) return undefined;
    const unit = (group: number): number => Number.parseInt(match[group]!, 16);
    return utf8Of(match[3] === undefined ? 0x10000 + ((unit(1) & 0x3ff) << 10) + (unit(2) & 0x3ff) : unit(3));
  }

  private invalid(description: string): string {
    this.start = this.at;
    return description;
  }
}
