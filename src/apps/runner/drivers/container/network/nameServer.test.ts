import { expect, test } from 'vitest';
import { upstreamsFor } from './nameServer.ts';
import { resolverSettings } from './privateNetwork.ts';

test('the key dns replaces the servers of the machine, but names none that is closed to containers (CONT-2)', () => {
  const closed = ['127.0.0.1', '0.0.0.0', '::', '::1', '::ffff:127.0.0.1', '169.254.0.53', '172.29.1.1', 'fe80::1'];

  expect(upstreamsFor([...closed, '203.0.113.53', '2001:db8::53'])).toEqual(['203.0.113.53', '2001:db8::53']);
  expect(upstreamsFor(closed)).toEqual(upstreamsFor([]));
});

test('dns_search and dns_opt reach the resolver', () => {
  expect(
    resolverSettings('127.0.0.11', { searchDomains: ['example.org'], resolverOptions: ['ndots:2', 'rotate'] }),
  ).toBe('nameserver 127.0.0.11\nsearch example.org\noptions ndots:2 rotate\n');
  expect(resolverSettings('127.0.0.11', { searchDomains: ['.'] })).toBe('nameserver 127.0.0.11\n');
});
