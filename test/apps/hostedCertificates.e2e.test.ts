import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CertificateReport } from '../../src/management/httpApi/index.ts';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';
import { freePort, run, until } from '../fixtures/peers/processes.ts';

const domain = 'shop.example.org';
const folder = mkdtempSync(join(tmpdir(), 'selfman-certificates-'));
const at = (file: string): string => join(folder, file);
let apps: HostedApps;
/** The ports of all ingresses. The authority reaches the first one, and the clients of this test the second. */
let ports: readonly number[];
const servers: ChildProcess[] = [];

/** A key and a certificate that it signed for itself. */
function certify(name: string, names: string): void {
  const words = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '30', '-subj', `/CN=${names}`];
  const files = ['-addext', `subjectAltName=DNS:${names}`, '-keyout', at(`${name}.key`), '-out', at(`${name}.pem`)];
  execFileSync('openssl', [...words, ...files], { stdio: 'ignore' });
}

/** An authority on this machine, to which every name is this machine. */
async function beginAuthority(): Promise<string> {
  const [listen, manage, dns, manageDns] = await Promise.all([freePort(), freePort(), freePort(), freePort()]);
  const addresses = { listenAddress: `127.0.0.1:${listen}`, managementListenAddress: `127.0.0.1:${manage}` };
  const files = { certificate: at('authority.pem'), privateKey: at('authority.key') };
  const pebble = { ...addresses, ...files, httpPort: ports[0], tlsPort: 1, ocspResponderURL: '' };
  writeFileSync(at('pebble.json'), JSON.stringify({ pebble }));
  const dnsWords = ['-dns01', `127.0.0.1:${dns}`, '-http01', '', '-https01', '', '-tlsalpn01', ''];
  // An empty address would mean port 80 of all interfaces.
  dnsWords.push('-management', `127.0.0.1:${manageDns}`);
  servers.push(spawn('pebble-challtestsrv', [...dnsWords, '-defaultIPv6', ''], { stdio: 'ignore' }));
  const env = { ...process.env, PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0' };
  servers.push(
    spawn('pebble', ['-config', at('pebble.json'), '-dnsserver', `127.0.0.1:${dns}`], { stdio: 'ignore', env }),
  );
  return `https://localhost:${listen}/dir`;
}

beforeAll(async () => {
  certify('shop', domain);
  certify('authority', 'localhost');
  apps = await HostedApps.start({ NODE_EXTRA_CA_CERTS: at('authority.pem') });
  await apps.deploy('shop', {
    'selfman.yaml': `services: { web: { command: node server.js, domains: [${domain}, www.${domain}] } }`,
    'server.js':
      "require('http').createServer((a, b) => b.end(a.headers['x-forwarded-proto'])).listen(process.env.PORT);",
  });
  ports = (await apps.app('shop'))!.ingresses.map(({ address }) => Number(address.split(':')[1]));
});

afterAll(async () => {
  await apps?.stop();
  for (const server of servers) server.kill();
  rmSync(folder, { recursive: true });
});

/** Returns the result for a client that trusts only one authority. */
function curl(host: string, authority: string, ...words: string[]): Promise<string> {
  const port = ports[1];
  const options = ['-s', '--cacert', at(authority), '--resolve', `${host}:${port}:127.0.0.1`, ...words];
  return run('curl', [...options, `https://${host}:${port}/`]).catch(() => '');
}

test('a domain has TLS with a certificate from a file, by HTTP/1.1 and HTTP/2; one for another domain is refused', async () => {
  const files = ['--cert', at('shop.pem'), '--key', at('shop.key')];
  await expect(apps.selfman('certificate', 'set', 'other.example.org', ...files)).rejects.toThrow(
    /the certificate is for shop\.example\.org/,
  );
  const chain = `${readFileSync(at('shop.pem'), 'utf8')}-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n`;
  writeFileSync(at('damaged.pem'), chain);
  await expect(
    apps.selfman('certificate', 'set', domain, '--cert', at('damaged.pem'), '--key', at('shop.key')),
  ).rejects.toThrow(/a file is no certificate or key in PEM form/);
  await apps.selfman('certificate', 'set', domain, ...files);
  await until('TLS', async () => (await curl(domain, 'shop.pem')) === 'https' || undefined);
  for (const version of ['--http1.1', '--http2']) expect(await curl(domain, 'shop.pem', version)).toBe('https');
  const { ingresses } = (await apps.app('shop'))!;
  expect(await (await fetch(`http://${ingresses[0]!.address}`)).text()).not.toContain('shop');
});

test('an authority makes certificates for the domains that have none', async () => {
  const directory = await beginAuthority();
  await until(
    'the authority',
    async () => (await run('curl', ['-sk', directory]).catch(() => '')).includes('newOrder') || undefined,
  );
  await apps.selfman('certificate', 'request', '--email', 'ada@example.org', '--directory', directory);
  const found = await until(
    'a certificate',
    async () => {
      const { http } = apps.processes.peers[0]!;
      const all = (await (await fetch(`http://${http}/certificates`)).json()) as CertificateReport[];
      return all.find((one) => one.domain === `www.${domain}`);
    },
    60_000,
  );
  expect(found).toMatchObject({ isGiven: false });
  await until('TLS', async () => (await curl(`www.${domain}`, 'shop.pem', '-k')) === 'https' || undefined);
});

test('a domain whose order fails is listed with the reason, and a certificate can be removed', async () => {
  const directory = `https://localhost:${await freePort()}/dir`;
  await apps.selfman('certificate', 'request', '--email', 'ada@example.org', '--directory', directory);
  await apps.selfman('certificate', 'remove', domain);
  await expect(apps.selfman('certificate', 'remove', domain)).rejects.toThrow(/has no certificate/);
  const reason = /^shop\.example\.org +- .*the authority cannot be reached: .*ECONNREFUSED.*next try/m;
  await expect.poll(() => apps.selfman('certificate', 'list'), { timeout: 30_000, interval: 1_000 }).toMatch(reason);
  await until('no TLS', async () => (await curl(domain, 'shop.pem')) === '' || undefined);
});
