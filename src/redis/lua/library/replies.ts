/** Conversions between Lua values and replies, by the rules of Redis. */
import type { Resp } from '../host.ts';
import { replyLevelsMax } from '../limits.ts';
import { formatLossless, parseNumber, toLong } from '../runtime/numbers.ts';
import { allocate, charge, checkCopied, run } from '../runtime/run.ts';
import { Table, tableOf } from '../runtime/table.ts';
import { untilZero, type Value } from '../runtime/values.ts';

const nil: Resp = { kind: 'nil' };

export function singleField(key: string, value: Value): Table {
  const table = new Table([], 1);
  table.set(key, value);
  return table;
}

/** Returns the table for an error reply. A text of one word gets the code `ERR`. */
export function errorTable(text: string): Table {
  allocate(text.length);
  let end = text.length;
  for (; text[end - 1] === '\n' || text[end - 1] === '\r'; end--) charge(1);
  return singleField('err', (text.includes(' ') ? '' : 'ERR ') + text.slice(0, end));
}

/** Converts the reply of a command. Under protocol 2 the types of protocol 3 become their older forms. */
export function valueOfReply(reply: Resp): Value {
  const isNew = run.protocol === 3;
  if ('text' in reply) allocate(16 + reply.text.length);
  switch (reply.kind) {
    case 'bulk':
      return reply.text;
    case 'integer':
      return Number(reply.value);
    case 'simple':
      return singleField('ok', reply.text);
    case 'error':
      return errorTable(reply.text);
    case 'nil':
      return isNew ? undefined : false;
    case 'boolean':
      return isNew ? reply.value : Number(reply.value);
    case 'double':
      return isNew ? singleField('double', parseNumber(reply.text)) : reply.text;
    case 'bigNumber':
      return isNew ? singleField('big_number', reply.text) : reply.text;
    case 'verbatim':
      return isNew ? singleField('verbatim_string', tableOf({ string: reply.text, format: reply.format })) : reply.text;
    default: {
      const values = reply.items.map(valueOfReply);
      return isNew && reply.kind !== 'array' ? singleField(reply.kind, keyed(values, reply.kind)) : new Table(values);
    }
  }
}

function keyed(values: readonly Value[], kind: 'map' | 'set'): Table {
  const table = new Table();
  for (let at = 0; at < values.length; at += kind === 'map' ? 2 : 1) {
    if (values[at] !== undefined) table.set(values[at], kind === 'map' ? values[at + 1] : true);
  }
  return table;
}

/** Replaces line breaks, which would end a line of the protocol. */
export function oneLine(text: string): string {
  return text.replace(/[\r\n]/g, ' ');
}

function allocateReply(bytes: number): void {
  run.replyBytes += bytes;
  checkCopied(run.replyBytes);
  allocate(bytes);
}

/** Charges for a text of a simple reply or an error, and makes it one line. */
export function replyLine(text: string): string {
  allocateReply(text.length);
  let line = '';
  for (let at = 0; at < text.length; at += 4096) {
    const piece = text.slice(at, at + 4096);
    charge(4 * piece.length);
    line += oneLine(piece);
  }
  return line;
}

/** Converts the result of a script to the types that a client of `protocol` can receive. */
export function replyOfValue(value: Value, protocol: 2 | 3, level = 0): Resp {
  allocateReply(typeof value === 'string' ? 32 + value.length : 32);
  if (level > replyLevelsMax) return { kind: 'error', text: 'ERR reached lua stack limit' };
  if (typeof value === 'string') return { kind: 'bulk', text: value };
  if (typeof value === 'number') {
    const whole = toLong(value);
    return { kind: 'integer', value: Number.isSafeInteger(whole) ? whole : BigInt(whole) };
  }

  if (typeof value === 'boolean') {
    if (run.protocol === 3 && protocol === 3) return { kind: 'boolean', value };
    return value || run.protocol === 3 ? { kind: 'integer', value: Number(value) } : nil;
  }

  if (!(value instanceof Table)) return nil;
  return scalarReply(value, protocol) ?? collectionReply(value, protocol, level + 1);
}

function scalarReply(table: Table, protocol: 2 | 3): Resp | undefined {
  const error = table.get('err');
  if (typeof error === 'string') return { kind: 'error', text: replyLine(untilZero(error)) };

  const status = table.get('ok');
  if (typeof status === 'string') return { kind: 'simple', text: replyLine(untilZero(status)) };

  const double = table.get('double');
  if (typeof double === 'number') {
    return { kind: protocol === 3 ? 'double' : 'bulk', text: Object.is(double, -0) ? '-0' : formatLossless(double) };
  }

  const big = table.get('big_number');
  if (typeof big === 'string') return { kind: protocol === 3 ? 'bigNumber' : 'bulk', text: replyLine(big) };

  const verbatim = table.get('verbatim_string');
  if (!(verbatim instanceof Table)) return undefined;

  const format = verbatim.get('format');
  const text = verbatim.get('string');
  if (typeof format !== 'string' || typeof text !== 'string') return undefined;

  allocateReply(text.length);
  return protocol === 3
    ? { kind: 'verbatim', format: untilZero(format.slice(0, 3)).padEnd(3), text }
    : { kind: 'bulk', text };
}

function collectionReply(table: Table, protocol: 2 | 3, level: number): Resp {
  const items: Resp[] = [];
  allocateReply(64);
  for (const kind of ['map', 'set'] as const) {
    const entries = table.get(kind);
    if (!(entries instanceof Table)) continue;
    entries.forEach((key, value) => {
      items.push(replyOfValue(key, protocol, level));
      if (kind === 'map') items.push(replyOfValue(value, protocol, level));
    });
    return { kind: protocol === 3 ? kind : 'array', items };
  }

  for (let item = table.get(1); item !== undefined; item = table.get(items.length + 1)) {
    items.push(replyOfValue(item, protocol, level));
  }

  return { kind: 'array', items };
}
