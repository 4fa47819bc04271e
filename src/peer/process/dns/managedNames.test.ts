import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CloudflareServer, cloudflareToken } from '../../../../test/fixtures/rigs/cloudflareServer.ts';
import { ManagedNames } from './managedNames.ts';

const name = 'shop.example.org';
const a = { peer: 'a', address: '203.0.113.1', reason: 'it serves' };
const b = { peer: 'b', address: '203.0.113.2', reason: 'it does not answer' };
const plan = { serving: [a], withdrawn: [b], owners: { [a.address]: 'a', [b.address]: 'b' }, unknown: [] };

let server: CloudflareServer;

beforeEach(async () => {
  server = new CloudflareServer();
  vi.stubEnv('CLOUDFLARE_BASE_URL', await server.listen());
  server.add({ name, content: b.address });
});

afterEach(() => {
  server.close();
  vi.unstubAllEnvs();
});

function namesOf(dnsNames, dnsTtlMs = 60_000) {
  return new ManagedNames({ dnsProvider: `cloudflare://${cloudflareToken}`, dnsNames, dnsTtlMs });
}

const compare = (mayUpdate, ttlMs) => namesOf(name, ttlMs).compare(plan, mayUpdate);

test('DNS-1: other names and foreign addresses stay', async () => {
  server.add({ name, content: '203.0.113.200' });
  server.add({ name: 'mail.example.org', content: b.address });

  expect(await compare(async () => true)).toMatchObject({ added: [a], removed: [b], error: undefined });
  expect(server.records.map((record) => `${record.name} ${record.content}`)).toEqual([
    'shop.example.org 203.0.113.200',
    'mail.example.org 203.0.113.2',
    'shop.example.org 203.0.113.1',
  ]);
});

test('DNS-3: a peer that cannot confirm that it is the manager changes nothing', async () => {
  const error = new Error('no majority');

  expect(await compare(() => Promise.reject(error))).toMatchObject({ error });
  expect(server.records).toMatchObject([{ content: b.address }]);
});

test('a time to live below the minimum of Cloudflare is raised, and causes no further update', async () => {
  await compare(async () => true, 5_000);
  expect(server.records).toMatchObject([{ content: a.address, ttl: 60 }]);

  const mayUpdate = vi.fn(async () => true);
  await compare(mayUpdate, 5_000);
  expect(mayUpdate).not.toHaveBeenCalled();
});

test('a failing name stops no other, and the problems are counted', async () => {
  server.add({ name: 'www.example.org', type: 'CNAME', content: name });
  const { error } = await namesOf(`www.example.org, ${name}, other.example`).compare(plan, async () => true);

  expect(error.message).toMatch(/\(the first of 2 problems\)$/);
  expect(server.records.filter((record) => record.name === name)).toMatchObject([{ content: a.address }]);
});

test('a challenge follows its delegation, and not a loop', async () => {
  server.add({ name: '_acme-challenge.example.org', type: 'CNAME', content: 'proof.example.org' });
  server.add({ name: '_acme-challenge.a.example.org', type: 'CNAME', content: '_acme-challenge.a.example.org' });
  const names = namesOf('*.example.org');

  // It resolves only after the record has had time to spread.
  void names.publishChallenge('*.example.org', 'response');
  await expect.poll(() => server.records.at(-1)).toMatchObject({ name: 'proof.example.org', content: '"response"' });

  await expect(names.publishChallenge('*.a.example.org', 'response')).rejects.toThrow('aliases (CNAME) in a row');
});

test('DNS-2: the last IPv6 address leaves only a name that has an IPv4 address that serves', async () => {
  const six = { ...b, address: '2001:db8::2' };
  const owners = { ...plan.owners, [six.address]: 'b' };
  server.add({ name, type: 'AAAA', content: six.address });

  await namesOf(name).compare({ ...plan, owners, serving: [], withdrawn: [b, six] }, async () => true);
  expect(server.records).toHaveLength(2);

  await namesOf(name).compare({ ...plan, owners, withdrawn: [b, six] }, async () => true);
  expect(server.records).toMatchObject([{ content: a.address }]);
});
