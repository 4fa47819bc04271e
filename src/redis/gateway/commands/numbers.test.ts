import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';

test.each([
  [
    'LPOS l c RANK -9223372036854775808',
    '-ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807',
  ],
  ['HINCRBYFLOAT h f +inf', '-ERR value is NaN or Infinity'],
  ['INCRBYFLOAT f +inf', '-ERR increment would produce NaN or Infinity'],
  ['BLPOP l 9223372036854775807', '-ERR timeout is out of range'],
  ['BZPOPMIN z inf', '-ERR timeout is out of range'],
  ['BLPOP l -inf', '-ERR timeout is negative'],
  ['BLPOP l 1e12', ''],
])('%s is answered as by Redis 7.2', (line, reply) => {
  const client = new TestGateway().connect();
  client.send(`${line}\r\n`);
  expect(client.replies().trim()).toBe(reply);
});
