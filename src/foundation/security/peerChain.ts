import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { retiredAuthoritiesMax } from './limits.ts';

/**
 * Returns the certificates that the other side has presented, its own first; empty if there are none. They are not
 * verified.
 */
export function chainIn(socket: TLSSocket): readonly X509Certificate[] {
  const chain: X509Certificate[] = [];
  // Null after the connection has closed.
  let link: Partial<DetailedPeerCertificate> | null | undefined = socket.getPeerCertificate(true);
  while (link?.raw !== undefined && chain.length < retiredAuthoritiesMax + 2) {
    chain.push(new X509Certificate(link.raw));
    link = link.issuerCertificate === link ? undefined : link.issuerCertificate;
  }
  return chain;
}

/** Whether an authority has signed the first certificate of a chain, directly or through its successors. */
export function descendsFrom(chain: readonly X509Certificate[], authority: X509Certificate): boolean {
  for (const [i, certificate] of chain.entries()) {
    if (certificate.verify(authority.publicKey)) return true;
    const issuer = chain[i + 1];
    if (!issuer?.ca || !certificate.verify(issuer.publicKey)) return false;
  }
  return false;
}
