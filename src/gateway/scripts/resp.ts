import { AssertionError, type Bytes, bytesOfKey, keyIn, unreachable } from '../../base/index.ts';
import type { Resp } from '../../lua/index.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';

const nil: Resp = { kind: 'nil' };
const aggregates = { '*': 'array', '~': 'set', '%': 'map' } as const;
const lines = { '+': 'simple', '-': 'error', ',': 'double', '(': 'bigNumber' } as const;

/** Reads one reply that the gateway has written itself. */
export function respOf(bytes: Bytes): Resp {
  let at = 0;
  const read = (): Resp => {
    const type = String.fromCharCode(bytes[at]!);
    let end = at + 1;
    while (bytes[end] !== 0x0d) end++;

    const line = keyIn(bytes, at + 1, end);
    at = end + 2;
    switch (type) {
      case ':':
        return { kind: 'integer', value: Number(line) };
      case '$':
      case '=': {
        if (line === '-1') return nil;
        const text = keyIn(bytes, at, at + Number(line));
        at += text.length + 2;
        return type === '$'
          ? { kind: 'bulk', text }
          : { kind: 'verbatim', format: text.slice(0, 3), text: text.slice(4) };
      }
      case '*':
      case '~':
      case '%': {
        if (line === '-1') return nil;
        const items: Resp[] = [];
        for (let left = Number(line) * (type === '%' ? 2 : 1); left > 0; left--) items.push(read());
        return { kind: aggregates[type], items };
      }
      case '+':
      case '-':
      case ',':
      case '(':
        return { kind: lines[type], text: line };
      case '_':
        return nil;
      case '#':
        return { kind: 'boolean', value: line === 't' };
      default:
        throw new AssertionError(`a reply begins with ${type}`);
    }
  };
  return read();
}

/** The value has only types of the writer's protocol. */
export function writeResp(reply: ReplyWriter, value: Resp): void {
  switch (value.kind) {
    case 'simple':
    case 'error':
    case 'double':
      return reply[value.kind](value.text);
    case 'bulk':
      return reply.bulkKey(value.text);
    case 'integer':
      return reply.integer(value.value);
    case 'nil':
      return reply.nil();
    case 'bigNumber':
      return reply.raw(bytesOfKey(`(${value.text}\r\n`));
    case 'boolean':
      return reply.raw(bytesOfKey(value.value ? '#t\r\n' : '#f\r\n'));
    case 'verbatim': {
      const text = `${value.format.padEnd(3).slice(0, 3)}:${value.text}`;
      return reply.raw(bytesOfKey(`=${text.length}\r\n${text}\r\n`));
    }
    case 'array':
    case 'set':
    case 'map':
      reply[value.kind](value.items.length / (value.kind === 'map' ? 2 : 1));
      for (const item of value.items) writeResp(reply, item);
      return;
    default:
      unreachable(value);
  }
}
