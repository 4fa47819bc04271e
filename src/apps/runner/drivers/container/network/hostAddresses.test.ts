import { expect, test } from 'vitest';
import { hostAddresses } from './hostAddresses.ts';

test('only local addresses count, each once', () => {
  const table = `
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /0 universe UNICAST
     |-- 127.0.0.1
        /32 host LOCAL
     +-- 203.0.113.0/24 2 0 2
        |-- 203.0.113.7
           /32 link UNICAST
           /32 host LOCAL
        |-- 203.0.113.255
           /32 link BROADCAST
`;

  expect(hostAddresses(`Main:${table}Local:${table}`)).toEqual(['203.0.113.7']);
});
