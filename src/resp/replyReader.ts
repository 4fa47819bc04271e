/** A reply of the Redis protocol, version 2. */
export type RedisReply =
  | { readonly kind: 'text' | 'error' | 'integer'; readonly text: string }
  | { readonly kind: 'bulk'; readonly bytes: Buffer }
  | { readonly kind: 'nil' }
  | { readonly kind: 'list'; readonly items: readonly RedisReply[] };

/** How the error begins that stands for a line of another protocol. */
export const foreignReply = 'not a reply of the Redis protocol';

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
