import { type Bytes, textOfBytes } from '../../foundation/base/index.ts';

/** A reply of the Redis protocol, version 2. */
export type RedisReply =
  | { readonly kind: 'text' | 'error' | 'integer'; readonly text: string }
  | { readonly kind: 'bulk'; readonly bytes: Bytes }
  | { readonly kind: 'nil' }
  | { readonly kind: 'list'; readonly items: readonly RedisReply[] };

/** The start of the error that stands for a line of another protocol. */
export const foreignReply = 'not a reply of the Redis protocol';

const lineFeed = 0x0a;
const lineEndBytes = 2;

/** Returns the text of a simple string or a bulk string; undefined for other replies. */
export function stringIn(reply: RedisReply | undefined): string | undefined {
  if (reply?.kind === 'bulk') return textOfBytes(reply.bytes);
  return reply?.kind === 'text' ? reply.text : undefined;
}

interface OpenList {
  readonly kind: 'openList';
  readonly length: number;
  readonly items: RedisReply[];
}

/** Parses replies from a stream that may be split anywhere. It continues where the last chunk ended. */
export class ReplyReader {
  /** The unread bytes lie from `#at` to `#end`. Earlier ones are never overwritten, because replies refer to them. */
  #buffer = new Uint8Array(0);
  #at = 0;
  #end = 0;
  /** The lists that wait for further items, the innermost last. */
  readonly #lists: OpenList[] = [];

  add(chunk: Bytes): void {
    if (this.#end + chunk.length > this.#buffer.length) {
      // Doubling keeps the copies of a long string linear in its length.
      const unread = this.#buffer.subarray(this.#at, this.#end);
      this.#buffer = new Uint8Array(2 * unread.length + chunk.length);
      this.#buffer.set(unread);
      this.#at = 0;
      this.#end = unread.length;
    }

    this.#buffer.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Returns the next reply; undefined if it is not complete yet. */
  take(): RedisReply | undefined {
    for (;;) {
      const value = this.#closeList() ?? this.#readValue();
      if (value === undefined) return undefined;

      const list = this.#lists.at(-1);
      if (value.kind === 'openList') this.#lists.push(value);
      else if (list === undefined) return value;
      else list.items.push(value);
    }
  }

  #closeList(): RedisReply | undefined {
    const list = this.#lists.at(-1);
    if (list === undefined || list.items.length < list.length) return undefined;

    this.#lists.pop();
    return { kind: 'list', items: list.items };
  }

  /** Consumes nothing if the line or its string is incomplete. */
  #readValue(): RedisReply | OpenList | undefined {
    const unread = this.#buffer.subarray(this.#at, this.#end);
    const lineBytes = unread.indexOf(lineFeed) + 1;
    if (lineBytes === 0) return undefined;

    const type = String.fromCharCode(unread[0]!);
    const text = textOfBytes(unread.subarray(1, Math.max(1, lineBytes - lineEndBytes)));
    if (type !== '$' || !isLength(text)) {
      this.#at += lineBytes;
      return valueOfLine(type, text);
    }

    const end = lineBytes + Number(text);
    if (unread.length < end + lineEndBytes) return undefined;
    this.#at += end + lineEndBytes;
    return { kind: 'bulk', bytes: unread.subarray(lineBytes, end) };
  }
}

function valueOfLine(type: string, text: string): RedisReply | OpenList {
  if (type === '+') return { kind: 'text', text };
  if (type === '-') return { kind: 'error', text };
  if (type === ':') return { kind: 'integer', text };
  if (type === '*' && isLength(text)) return { kind: 'openList', length: Number(text), items: [] };
  if ((type === '*' || type === '$') && text === '-1') return { kind: 'nil' };
  return { kind: 'error', text: `${foreignReply}: ${text}` };
}

function isLength(text: string): boolean {
  return /^\d+$/.test(text);
}
