import { expect, test } from 'vitest';
import { publicHostsOf } from './publicHosts.ts';

const peer = (name: string, host: string, given: string[] = [], onInterfaces: string[] = []) => ({
  report: { id: name, name, status: 'alive', address: `${host}:7401`, http: `${host}:8401` },
  publicAddresses: { given, onInterfaces },
});

/** The peer `silent` does not answer. */
function hostsOf(peers, dnsAddresses?: string) {
  const selves = peers.map(({ report, publicAddresses }) => ({ ...report, publicAddresses }));
  const fetch = async ({ name }) =>
    name === 'silent'
      ? Promise.reject(new Error('gone'))
      : Response.json({ self: selves.find(({ id }) => id === name) });

  return publicHostsOf({ self: selves[0], peers: peers.map(({ report }) => report) }, fetch, dnsAddresses);
}

test('the policy, the option and the interfaces give the addresses, those of IPv4 first', async () => {
  const peers = [
    peer('a', '10.0.0.1', ['203.0.113.9'], ['2001:db8::1']),
    peer('b', '10.0.0.2', ['203.0.113.2']),
    peer('c', '[2001:db8::3]', [], ['2001:db8::3', '203.0.113.3']),
  ];

  expect(await hostsOf(peers, 'a=203.0.113.1')).toEqual(['203.0.113.1', '203.0.113.2', '203.0.113.3']);
});

test('a name stays, and a private address comes last', async () => {
  const peers = [peer('a', '10.0.0.1', [], ['2001:db8::1']), peer('silent', 'b.example.org')];

  expect(await hostsOf(peers)).toEqual(['b.example.org', '2001:db8::1', '10.0.0.1']);
});
