import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CloudflareServer, cloudflareToken } from '../../../../test/rigs/cloudflareServer.ts';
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

function compare(mayUpdate, dnsTtlMs = 60_000) {
  const names = new ManagedNames({ dnsProvider: `cloudflare://${cloudflareToken}`, dnsNames: name, dnsTtlMs });
  return names.compare(plan, mayUpdate);
}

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
