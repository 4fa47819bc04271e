import { readFile } from 'node:fs/promises';
import { rootCertificates } from 'node:tls';
import type { Dispatcher } from 'undici';
import { silentMsMax } from './limits.ts';

const systemCertificates = '/etc/ssl/certs/ca-certificates.crt';
const loopback = 'localhost,127.0.0.1,[::1]';

let shared: Promise<Dispatcher> | undefined;

/** Returns the connections of this process to buckets. They trust the certificates and use the proxies that restic does. */
export function bucketConnections(): Promise<Dispatcher> {
  shared ??= create();
  return shared;
}

async function create(): Promise<Dispatcher> {
  // Most processes never need it.
  const { EnvHttpProxyAgent } = await import('undici');
  const { SSL_CERT_FILE = systemCertificates, no_proxy = '', NO_PROXY = no_proxy } = process.env;

  // Without that file, a request names the certificate that it cannot verify.
  const own = await readFile(SSL_CERT_FILE, 'utf8').catch(() => []);
  const tls = { ca: rootCertificates.concat(own) };

  return new EnvHttpProxyAgent({
    noProxy: `${loopback},${NO_PROXY}`,
    connect: tls,
    requestTls: tls,
    headersTimeout: silentMsMax,
    bodyTimeout: silentMsMax,
  });
}
