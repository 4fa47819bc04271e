import { type RedisReply, stringIn } from '../../redis/resp/index.ts';

const lineEnd = Buffer.from('\n');

/** A reply for programs, like the raw output of redis-cli: the bytes of each value, separated by line ends. */
export function bareReply(reply: RedisReply): Buffer {
  switch (reply.kind) {
    case 'nil':
      return Buffer.alloc(0);
    case 'bulk':
      return Buffer.from(reply.bytes);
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

function quote(bytes: Uint8Array): string {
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
  const lines = (stringIn(info) ?? '').matchAll(/^db(\d+):keys=(\d+)/gm);
  return new Map(Array.from(lines, ([, database, keys]) => [Number(database), Number(keys)]));
}
