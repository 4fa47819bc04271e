import { valuesMax } from '../limits.ts';
import { call, index } from '../runtime/operators.ts';
import { allocate, allocateString, charge, fail, flattened, nativeSite, partOf } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import { first, isTrue, none, type Results, toText, typeName, untilZero, type Value } from '../runtime/values.ts';
import { type Arguments, failOnArgument, functionAt, intAt, type Library, longAt, textAt } from './arguments.ts';
import { format } from './format.ts';
import { Matcher } from './pattern.ts';
import { TextBuilder } from './textBuilder.ts';

/** Long strings are processed in pieces of this size, with a poll between them. */
const pieceBytes = 4096;
const specials = /[\^$*+?.([%-]/;
const beyondAscii = /[\x80-\xff]/;

/** Returns a position from 1. A negative argument counts from the end. */
function positionAt(args: Arguments, at: number, length: number, fallback?: number): number {
  const position = longAt(args, at, fallback);
  return position < 0 ? Math.max(position + length + 1, 0) : position;
}

function sub(...args: Value[]): string {
  const text = textAt(args, 0);
  const from = Math.max(positionAt(args, 1, text.length), 1);
  return partOf(text, from - 1, positionAt(args, 2, text.length, -1));
}

function byte(...args: Value[]): Results {
  const text = textAt(args, 0);
  const start = positionAt(args, 1, text.length, 1);
  const from = Math.max(start, 1);
  const to = Math.min(positionAt(args, 2, text.length, start), text.length);
  if (from === to) return text.charCodeAt(from - 1);

  if (to - from + 1 + args.length > valuesMax) fail('stack overflow (string slice too long)');
  const codes: number[] = [];
  for (let at = from; at <= to; at++) codes.push(text.charCodeAt(at - 1));
  charge(codes.length);
  return codes;
}

function char(...args: Value[]): string {
  allocateString(args.length);
  const codes = args.map((_, at) => {
    const code = intAt(args, at);
    return code >= 0 && code <= 255 ? code : failOnArgument(at, 'invalid value');
  });
  return String.fromCharCode(...codes);
}

function rep(...args: Value[]): string {
  const text = textAt(args, 0);
  const count = Math.max(intAt(args, 1), 0);
  allocateString(text.length * count);
  return flattened(text.repeat(count));
}

function reverse(...args: Value[]): string {
  const text = textAt(args, 0);
  const out = new TextBuilder();
  for (let end = text.length; end > 0; end -= pieceBytes) {
    const piece = text.slice(Math.max(end - pieceBytes, 0), end);
    charge(4 * piece.length);
    out.add(piece.split('').reverse().join(''));
  }
  return out.text();
}

/** Changes the case of ASCII letters alone, as the C locale does. */
function changeCase(text: string, letters: RegExp, change: (text: string) => string): string {
  const out = new TextBuilder();
  for (let at = 0; at < text.length; at += pieceBytes) {
    const piece = text.slice(at, at + pieceBytes);
    const isAscii = !beyondAscii.test(piece);
    charge(isAscii ? piece.length >> 1 : 8 * piece.length);
    out.add(isAscii ? change(piece) : piece.replace(letters, change));
  }
  return out.text();
}

/** Searches without `indexOf` for the whole needle, whose worst case is quadratic and cannot be interrupted. */
function findPlain(text: string, needle: string, from: number): number {
  const head = needle.slice(0, 4);
  for (let at = from; ; at++) {
    const piece = text.slice(at, at + pieceBytes + head.length);
    const offset = piece.indexOf(head);
    charge(8 + (offset < 0 ? piece.length : offset));

    const found = at + (offset < 0 ? pieceBytes : offset);
    if (found + needle.length > text.length) return -1;

    charge(needle.length >> 4);
    if (text.slice(found, found + needle.length) === needle) return found;
    at = found;
  }
}

function search(args: Arguments, isFind: boolean): Results {
  const text = textAt(args, 0);
  const pattern = textAt(args, 1);
  const from = Math.min(Math.max(positionAt(args, 2, text.length, 1) - 1, 0), text.length);
  charge(pattern.length);

  if (isFind && (isTrue(args[3]) || !specials.test(untilZero(pattern)))) {
    const found = findPlain(text, pattern, from);
    return found < 0 ? undefined : [found + 1, found + pattern.length];
  }

  const matcher = new Matcher(text, pattern, true);
  for (let start = from; start <= (matcher.isAnchored ? from : text.length); start++) {
    const end = matcher.matchAt(start);
    if (end >= 0)
      return isFind ? [start + 1, end, ...matcher.captures(start, end, 0)] : matcher.captures(start, end, 1);
  }

  return undefined;
}

function gmatch(...args: Value[]): Value {
  const text = textAt(args, 0);
  const matcher = new Matcher(text, textAt(args, 1), false);
  let from = 0;
  allocate(256);

  return () => {
    for (let start = from; start <= text.length; start++) {
      const end = matcher.matchAt(start);
      if (end < 0) continue;
      from = end === start ? end + 1 : end;
      return matcher.captures(start, end, 1);
    }
    return none;
  };
}

function addExpanded(out: TextBuilder, template: string, matcher: Matcher, whole: string, start: number): void {
  for (let from = 0; from < template.length;) {
    const at = template.indexOf('%', from);
    out.add(template.slice(from, at < 0 ? undefined : at));
    if (at < 0) return;

    const escaped = template[at + 1] ?? '\0';
    if (escaped < '0' || escaped > '9') out.add(escaped);
    else out.add(escaped === '0' ? whole : toText(matcher.capture(Number(escaped) - 1, start, start + whole.length))!);
    from = at + 2;
  }
}

function lookUp(source: Value, matcher: Matcher, start: number, end: number): string | undefined {
  const value =
    source instanceof Table
      ? index(source, matcher.capture(0, start, end), nativeSite)
      : first(call(nativeSite, source, ...matcher.captures(start, end, 1)));
  return isTrue(value) ? (toText(value) ?? fail(`invalid replacement value (a ${typeName(value)})`)) : undefined;
}

function gsub(...args: Value[]): Results {
  const text = textAt(args, 0);
  const matcher = new Matcher(text, textAt(args, 1), true);
  const countMax = intAt(args, 3, text.length + 1);
  const source = args[2];
  const template = toText(source);

  if (template === undefined && typeof source !== 'function' && !(source instanceof Table)) {
    failOnArgument(2, 'string/function/table expected');
  }

  const out = new TextBuilder();
  let count = 0;
  let copied = 0;
  for (let start = 0; count < countMax && start <= text.length;) {
    const end = matcher.matchAt(start);
    if (end >= 0) {
      count++;
      out.add(text.slice(copied, start));
      if (template === undefined) out.add(lookUp(source, matcher, start, end) ?? text.slice(start, end));
      else addExpanded(out, template, matcher, text.slice(start, end), start);
      copied = end;
    }
    start = Math.max(end, start + 1);
    if (matcher.isAnchored) break;
  }

  out.add(text.slice(copied));
  return [out.text(), count];
}

export const stringLibrary: Library = {
  byte,
  char,
  // Redis refuses to load binary chunks, so only the signature matters.
  dump: (...args) => functionAt(args, 0) && '\x1bLuaQ',
  find: (...args) => search(args, true),
  format,
  gfind: gmatch,
  gmatch,
  gsub,
  len: (...args) => textAt(args, 0).length,
  lower: (...args) => changeCase(textAt(args, 0), /[A-Z]+/g, (text) => text.toLowerCase()),
  match: (...args) => search(args, false),
  rep,
  reverse,
  sub,
  upper: (...args) => changeCase(textAt(args, 0), /[a-z]+/g, (text) => text.toUpperCase()),
};
