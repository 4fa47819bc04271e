import { expect, test } from 'vitest';
import { isLoopbackPort } from './streamOperations.ts';

test('RTMP is accepted only at a loopback address with a port', () => {
  expect(['127.0.0.1:1935', '127.0.1.20:1', '[::1]:1935'].every(isLoopbackPort)).toBe(true);
  const others = [
    '203.0.113.7:1935',
    '0.0.0.0:1935',
    '127.0.0.1',
    '127.0.0.1:0',
    '127.0.0.1.example.org:1',
    '127.0.0.999:1',
  ];
  expect(others.filter(isLoopbackPort)).toEqual([]);
});
