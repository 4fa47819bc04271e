import { bytesOfKey, unreachable } from '../../../foundation/base/index.ts';
import type { Resp } from '../../lua/index.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';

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
