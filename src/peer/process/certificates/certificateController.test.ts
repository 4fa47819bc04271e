import { generateKeyPairSync } from 'node:crypto';
import { createServer } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { newApp, withRelease } from '../../../apps/hosting/index.ts';
import { listen } from '../../../apps/runner/links/listening.ts';
import { letsEncrypt } from '../../../management/httpApi/index.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import { CertificateController } from './certificateController.ts';
import { CertificateRecords } from './certificateRecords.ts';
import { type FailedOrders, isOrderDue, mayBeginOrders, withFailure } from './renewal.ts';

const hourMs = 3_600_000;

test('a certificate is renewed when a third of its lifetime is left, also a short one that is dated back', () => {
  const areDueAround = (held, atMs) => [atMs - 1, atMs].map((wallMs) => isOrderDue(held, undefined, wallMs));

  expect(areDueAround({ validFromMs: 0, receivedMs: 0, expiresMs: 90 * 24 * hourMs }, 60 * 24 * hourMs)).toEqual([
    false,
    true,
  ]);
  expect(areDueAround({ validFromMs: -hourMs, receivedMs: 0, expiresMs: 60_000 }, 40_000)).toEqual([false, true]);
});

test('the pause after a failed order doubles up to a day', () => {
  let failed: FailedOrders | undefined;
  const minutes = Array.from({ length: 11 }, () => {
    failed = withFailure(failed, { problem: 'no DNS record', retryAfterMs: 0 }, 0);
    return failed.retryAtMs / 60_000;
  });
  expect(minutes).toEqual([5, 10, 20, 40, 80, 160, 320, 640, 1_280, 1_440, 1_440]);
});

test('an order that hangs holds up no other, and a rate limit is listed and kept by the next manager', async () => {
  let requests = 0;
  const authority = createServer((_request, response) => {
    if (++requests === 1) return;
    response.writeHead(429, { 'retry-after': '7200' }).end('{"detail":"too many certificates"}');
  });
  const opened = await openedRecords();
  onTestFinished(async () => {
    authority.close().closeAllConnections();
    await opened.close();
  });
  const records = new CertificateRecords(opened.records, new SecretSeal(undefined));
  const key = String(
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }),
  );
  const account = { directory: `http://${await listen(authority, '127.0.0.1', 0)}`, email: 'ada@example.org', key };
  await expect.poll(async () => (await records.setAccount(account)).ok).toBe(true);
  const reconcile = async (domains: readonly string[]): Promise<void> => {
    const content = { services: [{ ...web, domains }], jobs: [], prepare: '', files: '', bytes: 0, secrets: {} };
    const apps = async () => [withRelease(newApp('shop'), content, 0)];
    const controller = new CertificateController({
      records,
      log: { note: () => undefined },
      apps,
      manage: async () => records,
      use: () => undefined,
    });
    controller.stop();
    await controller.reconcile();
  };
  await reconcile(['a.example.org', 'b.example.org']);
  await expect.poll(() => records.list(true)).toHaveLength(1);
  const [limited] = (await records.list(true))!;
  expect(limited!.problem).toBe('the authority answered with status 429: too many certificates');
  expect(limited!.retryAtMs).toBeGreaterThan(Date.now() + hourMs);
  await reconcile([limited!.domain, 'c.example.org']);
  await expect.poll(() => records.list(true)).toHaveLength(2);
  expect([requests, await records.list(false)]).toEqual([3, []]);
});

test("a new domain gets no order while that is off, and none at Let's Encrypt if its name is private", () => {
  const domains = ['shop.example.org', 'shop.internal', 'shop.localhost', 'shop', '203.0.113.7'];
  const orderedAt = (directory, orders) => domains.filter((domain) => mayBeginOrders(domain, directory, orders));

  expect(orderedAt(letsEncrypt, 'on')).toEqual(['shop.example.org']);
  expect(orderedAt('https://ca.internal', 'on')).toEqual(domains);
  expect(orderedAt('https://ca.internal', 'off')).toEqual([]);
});

test.each([
  ['25 days left', 25, []],
  ['8 days left', 8, ['pr-1.example.org']],
  ['no certificate', undefined, ['pr-1.example.org']],
])(
  'after a failed order of a wildcard with %s, names get their own certificates only if needed',
  async (_, daysLeft, expected) => {
    const wildcard = '*.example.org';
    const expiresMs = Date.now() + daysLeft * 24 * hourMs;
    const validFromMs = expiresMs - 90 * 24 * hourMs;
    const records = {
      forIngress: async () => [],
      challenges: async () => ({}),
      // An order fails at once without a key, and is noted as failed.
      account: async () => ({ directory: 'http://127.0.0.1:1', email: 'ada@example.org', key: '' }),
      lifetimes: async () => new Map(daysLeft && [[wildcard, { validFromMs, receivedMs: validFromMs, expiresMs }]]),
      failedOrders: async () => new Map([[wildcard, { count: 1, problem: 'refused', retryAtMs: Date.now() + hourMs }]]),
      setFailedOrders: vi.fn(),
      orders: async () => 'on',
    };
    const services = [{ ...web, domains: ['pr-1.example.org', 'other.test'] }];
    const content = { services, jobs: [], prepare: '', files: '', bytes: 0, secrets: {} };
    const controller = new CertificateController({
      records,
      log: { note: () => undefined },
      apps: async () => [withRelease(newApp('shop'), content, 0)],
      dns: () => ({ wildcards: [wildcard] }),
      manage: async () => records,
      use: () => undefined,
    });
    controller.stop();
    await controller.reconcile();

    const ordered = () => records.setFailedOrders.mock.calls.map(([domain]) => domain).sort();
    await expect.poll(ordered).toEqual(['other.test', ...expected]);
  },
);
