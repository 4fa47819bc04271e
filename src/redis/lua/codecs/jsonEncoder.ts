import { TextBuilder } from '../library/textBuilder.ts';
import { nestingLevelsMax } from '../limits.ts';
import { formatNumber } from '../runtime/numbers.ts';
import { charge, fail, tooDeep } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import { jsonNull, typeName, type Value } from '../runtime/values.ts';
import type { JsonOptions } from './jsonOptions.ts';

/** The escape sequence of each byte that needs one. */
const escapes = Array.from({ length: 256 }, (_, code) => {
  if (code === 47) return '\\/';
  if (code === 127) return '\\u007f';
  return code < 32 || code === 34 || code === 92 ? JSON.stringify(String.fromCharCode(code)).slice(1, -1) : undefined;
});

function refuse(value: Value, reason: string): never {
  fail(`Cannot serialise ${typeName(value)}: ${reason}`);
}

export function encodeJson(value: Value, options: JsonOptions): string {
  const out = new TextBuilder();
  addValue(out, value, options, 1);
  return out.text();
}

function addValue(out: TextBuilder, value: Value, options: JsonOptions, level: number): void {
  if (typeof value === 'string') addString(out, value);
  else if (typeof value === 'number') out.add(numberText(value, options));
  else if (typeof value === 'boolean') out.add(String(value));
  else if (value === undefined || value === jsonNull) out.add('null');
  else if (value instanceof Table) addTable(out, value, options, level);
  else refuse(value, 'type not supported');
}

function numberText(value: number, { encodesInvalid, precision }: JsonOptions): string {
  if (Number.isFinite(value) || encodesInvalid === true) return formatNumber(value, precision);
  return encodesInvalid === false ? refuse(value, 'must not be NaN or Inf') : 'null';
}

function addString(out: TextBuilder, text: string): void {
  out.add('"');
  let from = 0;
  for (let at = 0; at < text.length; at++) {
    charge(1);
    const escaped = escapes[text.charCodeAt(at)];
    if (escaped === undefined) continue;
    out.add(text.slice(from, at) + escaped);
    from = at + 1;
  }
  out.add(`${text.slice(from)}"`);
}

/** Returns the length of a table that is encoded as an array, or 0 for an object. */
function arrayLength(table: Table, { sparseRatio, sparseSafe, convertsSparse }: JsonOptions): number {
  let highest = 0;
  let count = 0;
  for (let at = table.seek(0); at >= 0; at = table.seek(at + 1), count++) {
    const key = table.keyAt(at);
    if (typeof key !== 'number' || !Number.isInteger(key) || key < 1) return 0;
    highest = Math.max(highest, key);
  }

  if (sparseRatio === 0 || highest <= count * sparseRatio || highest <= sparseSafe) return highest;
  return convertsSparse === true ? 0 : refuse(table, 'excessively sparse array');
}

function addTable(out: TextBuilder, table: Table, options: JsonOptions, level: number): void {
  if (level > options.encodeDepth) fail(`Cannot serialise, excessive nesting (${level})`);
  if (level > nestingLevelsMax) throw tooDeep();

  const length = arrayLength(table, options);
  if (length > 0) {
    for (let at = 1; at <= length; at++) {
      out.add(at === 1 ? '[' : ',');
      addValue(out, table.get(at), options, level + 1);
    }
    out.add(']');
    return;
  }

  out.add('{');
  for (let start = table.seek(0), at = start; at >= 0; at = table.seek(at + 1)) {
    if (at > start) out.add(',');
    const key = table.keyAt(at);
    if (typeof key !== 'string' && typeof key !== 'number') refuse(key, 'table key must be a number or string');
    addString(out, typeof key === 'string' ? key : numberText(key, options));
    out.add(':');
    addValue(out, table.valueAt(at), options, level + 1);
  }

  out.add('}');
}
