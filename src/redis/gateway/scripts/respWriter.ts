import { AssertionError, type Bytes, bytesOfText, keyOfBytes, must } from '../../../foundation/base/index.ts';
import type { Integer } from '../../../store/command/index.ts';
import type { Resp } from '../../lua/index.ts';
import { ReplyWriter } from '../protocol/replyWriter.ts';

const nil: Resp = { kind: 'nil' };
const ok: Resp = { kind: 'simple', text: 'OK' };

/** Takes the reply to a `redis.call` as a value, without a round through the bytes of the protocol. */
export class RespWriter extends ReplyWriter {
  #reply: Resp | undefined;
  /** The aggregates that lack items, the innermost last. */
  readonly #open: { readonly items: Resp[]; readonly length: number }[] = [];

  override reset(protocol: 2 | 3): void {
    this.protocol = protocol;
    this.#reply = undefined;
    if (this.#open.length > 0) this.#open.length = 0;
  }

  /** Returns the first reply since the last reset, and keeps no reference to it. */
  takeReply(): Resp {
    const reply = must(this.#reply, 'a command has no reply');
    this.#reply = undefined;

    return reply;
  }

  override raw(): void {
    throw new AssertionError('a command of a script writes the bytes of its reply itself');
  }

  override ok(): void {
    this.#add(ok);
  }

  override simple(text: string): void {
    this.#add({ kind: 'simple', text: oneLine(text) });
  }

  override error(text: string): void {
    this.#add({ kind: 'error', text: oneLine(text) });
  }

  override integer(value: Integer): void {
    this.#add({ kind: 'integer', value: Number(value) });
  }

  override bulk(bytes: Bytes): void {
    this.bulkKey(keyOfBytes(bytes));
  }

  override bulkKey(text: string): void {
    this.#add({ kind: 'bulk', text });
  }

  override double(text: string): void {
    this.#add({ kind: this.protocol === 3 ? 'double' : 'bulk', text });
  }

  override nil(): void {
    this.#add(nil);
  }

  override nilArray(): void {
    this.#add(nil);
  }

  override array(count: number): void {
    this.#begin('array', count);
  }

  override map(count: number): void {
    this.#begin(this.protocol === 3 ? 'map' : 'array', 2 * count);
  }

  override set(count: number): void {
    this.#begin(this.protocol === 3 ? 'set' : 'array', count);
  }

  override verbatim(content: string): void {
    const text = keyOfBytes(bytesOfText(content));
    this.#add(this.protocol === 3 ? { kind: 'verbatim', format: 'txt', text } : { kind: 'bulk', text });
  }

  #begin(kind: 'array' | 'set' | 'map', length: number): void {
    const items: Resp[] = [];
    this.#add({ kind, items });
    if (length > 0) this.#open.push({ items, length });
  }

  #add(value: Resp): void {
    const open = this.#open.at(-1);
    if (open === undefined) this.#reply ??= value;
    else if (open.items.push(value) === open.length) this.#open.pop();
  }
}

function oneLine(text: string): string {
  return text.replace(/[\r\n]/g, ' ');
}
