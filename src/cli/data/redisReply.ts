/** A reply of the Redis protocol, version 2. */
export type RedisReply =
  | { readonly kind: 'text' | 'error' | 'integer'; readonly text: string }
  | { readonly kind: 'bulk'; readonly bytes: Buffer }
  | { readonly kind: 'nil' }
  | { readonly kind: 'list'; readonly items: readonly RedisReply[] };

/** How the error begins that stands for a line of another protocol. */
export const foreignReply = 'not a reply of the Redis protocol';

const lineEnd = Buffer.from('\n');

/** Collects chunks and parses complete replies. */
export class ReplyReader {
  #bytes: Buffer = Buffer.alloc(0);

  add(chunk: Buffer): void {
    this.#bytes = Buffer.concat([this.#bytes, chunk]);
  }

  /** The next reply, or undefined if it is not complete yet. */
  take(): RedisReply | undefined {
    const found = read(this.#bytes, 0);
    if (found === undefined) return undefined;
    this.#bytes = this.#bytes.subarray(found.end);
    return found.reply;
  }
}

interface Found {
  readonly reply: RedisReply;
  readonly end: number;
}

function read(bytes: Buffer, at: number): Found | undefined {
  const stop = bytes.indexOf('\r\n', at);
  if (stop < 0) return undefined;
  const text = bytes.toString('utf8', at + 1, stop);
  const end = stop + 2;
  switch (String.fromCharCode(bytes[at]!)) {
    case '+':
      return { reply: { kind: 'text', text }, end };
    case '-':
      return { reply: { kind: 'error', text }, end };
    case ':':
      return { reply: { kind: 'integer', text }, end };
    case '$':
      return readBulk(bytes, Number(text), end);
    case '*':
      return readList(bytes, Number(text), end);
    default:
      return { reply: { kind: 'error', text: `${foreignReply}: ${text}` }, end };
  }
}

function readBulk(bytes: Buffer, length: number, at: number): Found | undefined {
  if (length < 0) return { reply: { kind: 'nil' }, end: at };
  if (bytes.length < at + length + 2) return undefined;
  return { reply: { kind: 'bulk', bytes: bytes.subarray(at, at + length) }, end: at + length + 2 };
}

function readList(bytes: Buffer, count: number, at: number): Found | undefined {
  if (count < 0) return { reply: { kind: 'nil' }, end: at };
  const items: RedisReply[] = [];
  let end = at;
  for (let i = 0; i < count; i++) {
    const found = read(bytes, end);
    if (found === undefined) return undefined;
    items.push(found.reply);
    end = found.end;
  }
  return { reply: { kind: 'list', items }, end };
}

/** A reply for programs, like the raw output of redis-cli: the bytes of each value, separated by line ends. */
export function bareReply(reply: RedisReply): Buffer {
  switch (reply.kind) {
    case 'nil':
      return Buffer.alloc(0);
    case 'bulk':
      return reply.bytes;
    case 'list':
      return Buffer.concat(reply.items.flatMap((item, i) => [i === 0 ? Buffer.alloc(0) : lineEnd, bareReply(item)]));
    default:
      return Buffer.from(reply.text);
  }
}

/** A reply for people, with its types, like the output of redis-cli on a terminal. */
export function formatReply(reply: RedisReply, indent = ''): string {
  switch (reply.kind) {
    case 'text':
      return reply.text;
    case 'error':
      return `(error) ${reply.text}`;
    case 'integer':
      return `(integer) ${reply.text}`;
    case 'nil':
      return '(nil)';
    case 'bulk':
      return quote(reply.bytes);
    case 'list':
      return formatList(reply.items, indent);
  }
}

function formatList(items: readonly RedisReply[], indent: string): string {
  if (items.length === 0) return '(empty array)';
  const width = String(items.length).length;
  const lines = items.map((item, i) => {
    const head = `${String(i + 1).padStart(width)}) `;
    return head + formatReply(item, indent + ' '.repeat(head.length));
  });
  return lines.join(`\n${indent}`);
}

function quote(bytes: Buffer): string {
  let text = '"';
  for (const byte of bytes) {
    const character = String.fromCharCode(byte);
    if (character === '"' || character === '\\') text += `\\${character}`;
    else if (byte === 0x0a) text += '\\n';
    else if (byte === 0x0d) text += '\\r';
    else if (byte === 0x09) text += '\\t';
    else if (byte < 0x20 || byte > 0x7e) text += `\\x${byte.toString(16).padStart(2, '0')}`;
    else text += character;
  }
  return `${text}"`;
}

/** The number of keys by database in a reply of INFO. Empty databases are missing. */
export function keyCountsIn(info: RedisReply | undefined): ReadonlyMap<number, number> {
  const lines = (info?.kind === 'bulk' ? info.bytes.toString() : '').matchAll(/^db(\d+):keys=(\d+)/gm);
  return new Map(Array.from(lines, ([, database, keys]) => [Number(database), Number(keys)]));
}
