import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newAuthority, newCertificate, newKey } from './certificate.ts';

const names = ['1f.selfman', 'node-a', '10.0.0.7', '2001:db8::7', '::ffff:10.0.0.8'];
const nowMs = Date.now();
const authority = newAuthority(nowMs);
const key = newKey();
const certificate = newCertificate(authority, key, names, nowMs);
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-certificates-'));
});

afterAll(() => rmSync(folder, { recursive: true }));

test('a certificate has the names of its peer, its key, and the signature of the authority', () => {
  const read = new X509Certificate(certificate);
  const ca = new X509Certificate(authority.certificate);
  for (const name of ['1f.selfman', 'node-a']) expect(read.checkHost(name)).toBe(name);
  for (const ip of ['10.0.0.7', '2001:db8::7', '::ffff:10.0.0.8']) expect(read.checkIP(ip)).toBe(ip);
  expect(read.checkHost('node-b')).toBeUndefined();
  expect([read.verify(ca.publicKey), read.checkIssued(ca), ca.verify(ca.publicKey), ca.ca, read.ca]).toEqual([
    true,
    true,
    true,
    true,
    false,
  ]);
  expect(Date.parse(read.validTo) - nowMs).toBeGreaterThan(364 * 86_400_000);
});

test('OpenSSL accepts it with its strictest checks, also in 20 years, when the year has four digits', () => {
  writeFileSync(join(folder, 'ca.pem'), authority.certificate);
  writeFileSync(join(folder, 'peer.pem'), certificate);
  const verify = ['verify', '-x509_strict', '-check_ss_sig', '-purpose', 'sslserver', '-CAfile', 'ca.pem', 'peer.pem'];
  expect(execFileSync('openssl', verify, { cwd: folder, encoding: 'utf8' })).toBe('peer.pem: OK\n');
  const late = newAuthority(nowMs + 10_000 * 86_400_000);
  expect(new Date(new X509Certificate(late.certificate).validTo).getUTCFullYear()).toBeGreaterThan(2070);
});

test('two peers authenticate each other, and a forged certificate with the same name is rejected', async () => {
  const own = { key, cert: certificate, ca: authority.certificate };
  const other = newAuthority(nowMs);
  const forged = newCertificate(other, key, names, nowMs);
  const server = createServer({ ...own, requestCert: true, rejectUnauthorized: false }, (socket) =>
    socket.end(String(socket.authorized)),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  const reply = (cert: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const socket = connect({ ...own, cert, port, host: '127.0.0.1', servername: '1f.selfman' });
      socket.on('data', (text) => resolve(String(text)));
      socket.on('error', reject);
    });
  expect(await reply(certificate)).toBe('true');
  expect(await reply(forged)).toBe('false');
  server.close();
});
