import { minuteText } from '../../foundation/base/index.ts';
import { type CertificateReport, letsEncrypt } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { table } from '../core/format.ts';
import { textIn } from '../project/appFolder.ts';

function put(path: string, value: object, flags: PeerFlags): Promise<Response> {
  const body = new TextEncoder().encode(JSON.stringify(value));
  return fetchText(path, flags, 'PUT', body, { ...deployKeyIn(flags.data), 'content-type': 'application/json' });
}

export async function setCertificate(
  domain: string,
  { cert, key, ...flags }: PeerFlags & { readonly cert: string; readonly key: string },
): Promise<void> {
  const files = { certificate: textIn(cert), key: textIn(key) };
  await put(`/certificates/${domain}`, files, flags);
  console.log(`${domain} has TLS in a few seconds.`);
}

export async function removeCertificate(domain: string, flags: PeerFlags): Promise<void> {
  await fetchText(`/certificates/${encodeURIComponent(domain)}`, flags, 'DELETE', undefined, deployKeyIn(flags.data));
  console.log(
    `The certificate of ${domain} is removed. After certificate request, a domain of a service gets a new one.`,
  );
}

export interface AccountFlags {
  readonly email?: string | undefined;
  readonly directory?: string | undefined;
}

/** Accepts the terms of the authority. */
export async function turnOrdersOn({ email, directory = letsEncrypt }: AccountFlags, flags: PeerFlags): Promise<void> {
  await put('/certificates', { email, directory }, flags);
}

export async function turnOrdersOff(flags: PeerFlags): Promise<void> {
  await fetchText('/certificate-orders', flags, 'DELETE', undefined, deployKeyIn(flags.data));
}

export async function stopRequests(flags: PeerFlags): Promise<void> {
  await turnOrdersOff(flags);
  console.log('Selfman requests no certificates for new domains. It renews those that it has, until you remove them.');
}

export async function requestCertificates(flags: PeerFlags & AccountFlags): Promise<void> {
  await turnOrdersOn(flags, flags);
  console.log('Selfman now requests and renews certificates for the domains of all applications.');
  console.log(
    'The certificate authority must reach each domain on port 80. To see the certificates, run: selfman certificate list',
  );
}

export async function listCertificates({ json, ...flags }: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const found = await fetchJson<readonly CertificateReport[]>('/certificates?missing', flags);
  if (json) return console.log(JSON.stringify(found, null, 2));
  if (found.length === 0) return console.log('There are no certificates.');

  const rows = found.map(({ domain, expiresMs, isGiven, problem, retryAtMs = 0 }) => [
    domain,
    expiresMs === 0 ? '-' : new Date(expiresMs).toISOString().slice(0, 10),
    isGiven ? 'by hand' : 'by itself',
    problem === undefined ? '' : `${problem} (next try: ${minuteText(retryAtMs)})`,
  ]);
  console.log(table(['DOMAIN', 'EXPIRES', 'RENEWED', 'PROBLEM'], rows));
}
