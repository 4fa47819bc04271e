import { expect, test } from 'vitest';
import { ask, Instance, Place, say } from '../../../../test/fixtures/rigs/ingressRig.ts';
import { addressHeader } from './headers.ts';

const addresses = {
  domains: ['shop.test'],
  extraAddresses: [
    { domain: 'ui.test', path: '/', port: 9001 },
    { domain: 'shop.test', path: '/ws', port: 9001 },
    { domain: 'hooks.test', path: '/hook' },
  ],
};

/** Returns the peer of an instance with two ports, and a peer that relays to it. */
async function places(changes = {}): Promise<readonly Place[]> {
  const instance = await Instance.start((_request, response) => response.end('main'));
  instance.otherPorts.set(9001, await Instance.start((_request, response) => response.end('other')));

  const far = await Place.start([instance], [{ ...addresses, ...changes }]);
  const others = [{ peer: 'b', relay: far.relay, releases: [1] }];
  return [far, await Place.start([], [{ ...addresses, ...changes, others }])];
}

test('an extra address leads to its port, also through another peer and for websockets', async () => {
  for (const { port } of await places()) {
    const textAt = async (host: string, path: string, headers = {}): Promise<string> =>
      (await ask(port, { path, headers: { host, ...headers } })).text;

    expect([await textAt('ui.test', '/a'), await textAt('shop.test', '/ws/a')]).toEqual(['other', 'other']);
    expect([await textAt('shop.test', '/wsx'), await textAt('hooks.test', '/hook')]).toEqual(['main', 'main']);
    expect(await textAt('hooks.test', '/')).toContain('no application');
    expect(await textAt('shop.localhost', '/ws')).toBe('main');
    expect(await textAt('shop.test', '/', { [addressHeader]: 'ui.test/' })).toBe('main');
    expect(await say(port, 'GET /ws HTTP/1.1', 'Host: shop.test', 'Connection: Upgrade', 'Upgrade: websocket')).toMatch(
      /other$/,
    );
  }
});

test('the password of a service holds at its extra addresses', async () => {
  for (const { port } of await places({ logins: [] }))
    expect((await ask(port, { headers: { host: 'ui.test' } })).status).toBe(401);
});
