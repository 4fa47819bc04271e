import { BlockList, isIP } from 'node:net';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parsePolicy } from './parsePolicy.ts';
import { proxies } from './proxyNotation.ts';

test('proxies are networks, addresses and the word cloudflare, and an invalid entry is named', () => {
  expect(parsePolicy('proxies: [Cloudflare, 203.0.113.7, "2001:DB8:0::/32"]').value).toEqual({
    proxies: 'cloudflare, 203.0.113.7, 2001:db8::/32',
  });

  for (const entry of ['fastly', '203.0.113.0/33', '203.0.113.0/', '203.0.113.7:80'])
    expect(parsePolicy(`proxies: cloudflare, ${entry}`).error[0].text).toContain(`Invalid proxies: ${entry}.`);
});

test('the ingress can use each network that is accepted', async () => {
  const network = fc.tuple(fc.oneof(fc.ipV4(), fc.ipV6(), fc.ipV4Extended()), fc.nat(140)).map((one) => one.join('/'));
  const property = fc.property(network.map(proxies.parse).filter(Boolean), (stored) => {
    const [address, bits] = stored.split('/');

    expect(() => new BlockList().addSubnet(address, Number(bits), `ipv${isIP(address)}`)).not.toThrow();
    expect(proxies.parse(stored)).toBe(stored);
  });

  await fc.assert(property, { seed: 106 });
});
