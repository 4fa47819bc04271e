import { expect, test } from 'vitest';
import { ReplyReader } from '../../redis/resp/index.ts';
import { bareReply, formatReply } from './redisReply.ts';

test('programs get the exact bytes of a value, people get a readable form', () => {
  const reader = new ReplyReader();
  reader.add(Buffer.from('*3\r\n$3\r\n\xff\n"\r\n:7\r\n$-1\r\n', 'latin1'));
  const reply = reader.take()!;
  expect(bareReply(reply).toString('latin1')).toBe('\xff\n"\n7\n');
  expect(formatReply(reply)).toBe('1) "\\xff\\n\\""\n2) (integer) 7\n3) (nil)');
});
