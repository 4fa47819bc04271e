import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CloudflareServer, cloudflareToken } from '../../../../test/fixtures/rigs/cloudflareServer.ts';
import { levelFor, success } from '../../../foundation/base/index.ts';
import { DnsLoop } from './dnsLoop.ts';

/* The real loop and provider, with given peers, a given policy and a record in memory. Times are a hundredth. */

const { policy } = vi.hoisted(() => ({ policy: { settings: {} } }));

vi.mock('../../../management/autopilot/loopControl.ts', () => ({
  LoopControl: class {
    settings = policy.settings;
    followPolicy = () => undefined;
    confirmPolicy = (done) => done(true);
    mayAct = () => true;
    record = () => undefined;
  },
}));
vi.mock('./limits.ts', async (original) => ({ ...(await original()), dnsPassMs: 10 }));
vi.mock('../../../apps/hosting/dns/limits.ts', async (original) => ({
  ...(await original()),
  servingMs: 30,
  goneMs: 40,
}));

const name = 'shop.example.org';
let server: CloudflareServer;
let loop: DnsLoop;

beforeEach(async () => {
  server = new CloudflareServer();
  vi.stubEnv('CLOUDFLARE_BASE_URL', await server.listen());
  policy.settings = { dnsProvider: `cloudflare://${cloudflareToken}`, dnsNames: name };
});

afterEach(() => {
  loop.stop();
  server.close();
  vi.unstubAllEnvs();
});

const contents = () => server.records.map(({ content }) => content).sort();
const both = (...numbers: number[]) => numbers.flatMap((n) => [`203.0.113.${n}`, `2001:db8::${n}`]).sort();

function publish(addresses: readonly string[], more = {}): void {
  for (const content of addresses) server.add({ name, content, type: content.includes(':') ? 'AAAA' : 'A', ...more });
}

/** Peers reach each other at private addresses, and have public ones of both families on their interfaces. */
function startSystem(numbers: number[], level: number = levelFor.publicAddresses) {
  const system = { numbers, dead: [], trustsProxies: false, record: undefined };
  const peers = () =>
    system.numbers.map((n) => ({
      name: `p${n}`,
      address: `10.0.0.${n}:7401`,
      status: system.dead.includes(n) ? 'dead' : 'alive',
    }));
  const hostOf = (n) => ({
    peer: `p${n}`,
    ingress: '[::]:80',
    trustsProxies: system.trustsProxies,
    publicAddresses: { given: [], onInterfaces: both(n) },
  });

  const root = {
    recordBridge: {},
    apps: {},
    request: async () => system.numbers.filter((n) => !system.dead.includes(n)).map(hostOf),
    state: async () => ({
      view: { peers: peers() },
      withoutData: { leaveOut: (view) => view },
      health: { of: () => undefined },
      versions: { level },
    }),
  };
  const records = {
    get: async () => success(system.record),
    put: async (_, record) => success(Object.assign(system, { record })),
  };

  loop = new DnsLoop(root, { peer: 'p1', acquire: async () => records });
  loop.start();
  return system;
}

test('a dead peer leaves both families and returns to both, and a new one enters both', async () => {
  publish(both(1, 2));
  const system = startSystem([1, 2]);
  await expect.poll(() => Object.keys(system.record?.owners ?? {}).sort()).toEqual(both(1, 2));

  system.dead = [2];
  await expect.poll(contents).toEqual(both(1));

  Object.assign(system, { dead: [], numbers: [1, 2, 3] });
  await expect.poll(contents).toEqual(both(1, 2, 3));
  await expect.poll(() => system.record).toMatchObject({ foreignSets: [], unknownPeers: [] });
});

test('a family with only foreign records is reported, and gets no address of a peer', async () => {
  publish(['203.0.113.1', '2001:db8::200']);
  const system = startSystem([1, 2]);

  await expect.poll(contents).toEqual(['2001:db8::200', '203.0.113.1', '203.0.113.2']);
  await expect.poll(() => system.record.foreignSets).toEqual([`${name} (AAAA)`]);
});

test('reported addresses are not managed while an older peer may become the manager', async () => {
  publish(both(1));
  const system = startSystem([1], levelFor.publicAddresses - 1);

  await expect.poll(() => system.record?.foreignSets).toHaveLength(2);
  expect(system.record.owners).toEqual({});
});

test('a proxied name is reported until the option or the policy trusts proxies', async () => {
  publish(['203.0.113.1'], { proxied: true });
  const system = startSystem([1]);
  const expectNames = (names) => expect.poll(() => system.record?.untrustedNames).toEqual(names);
  await expectNames([name]);

  system.trustsProxies = true;
  await expectNames([]);

  system.trustsProxies = false;
  await expectNames([name]);

  policy.settings.proxies = 'cloudflare';
  await expectNames([]);
});
