import { expect, test } from 'vitest';
import { isLoopbackUrl, NetworkLimit, networkOf } from './addresses.ts';

test.each([
  ['203.0.113.7', '203.0.113.7'],
  ['::ffff:203.0.113.7', '203.0.113.7'],
  ['2001:db8::1', '2001:0db8:0000:0000::/64'],
  ['2001:DB8:0:0:ffff:1:2:3%eth0', '2001:0db8:0000:0000::/64'],
  ['::', '0000:0000:0000:0000::/64'],
  ['no address', ''],
])('the network of %s', (address, network) => expect(networkOf(address)).toBe(network));

test('loopback URLs are recognised', () => {
  const urls = ['http://127.0.0.1:80', 'stun:[::1]:80', 'https://a.localhost', 'https://example.org', ''];
  expect(urls.map(isLoopbackUrl)).toEqual([true, true, true, false, false]);
});

test('each network has its own rate', () => {
  const limit = new NetworkLimit(2);
  expect(['a', 'a', 'a', 'b'].map((network) => limit.take(network, 0))).toEqual([true, true, false, true]);
  expect(limit.take('a', 500)).toBe(true);
});
