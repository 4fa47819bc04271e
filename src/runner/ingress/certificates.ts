import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { HostCertificate } from '../messages.ts';

const challengePath = '/.well-known/acme-challenge/';

/** The certificates of host names, and answers to the authority that makes them. */
export class Certificates {
  #contexts = new Map<string, SecureContext>();
  #challenges: Readonly<Record<string, string>> = {};

  follow(certificates: readonly HostCertificate[], challenges: Readonly<Record<string, string>>): void {
    this.#challenges = challenges;
    const all = certificates.flatMap(contextsOf);
    // A certificate for the name itself comes last, and wins.
    this.#contexts = new Map(
      all.sort((a, b) => Number(a.isOwn) - Number(b.isOwn)).map((one) => [one.name, one.context]),
    );
  }

  contextFor(domain: string): SecureContext | undefined {
    return this.#contexts.get(domain.toLowerCase());
  }

  /** The answer to a request of the authority; undefined for other requests. */
  challengeResponse(path = ''): string | undefined {
    const token = path.startsWith(challengePath) ? path.slice(challengePath.length) : '';
    return Object.hasOwn(this.#challenges, token) ? this.#challenges[token] : undefined;
  }
}

/** Returns its domain, and `www.` of it if it covers that. Nothing for a damaged one: the others are still served. */
function contextsOf({ domain, certificate, key }: HostCertificate) {
  try {
    const context = createSecureContext({ cert: certificate, key });
    const hasWww = new X509Certificate(certificate).checkHost(`www.${domain}`) !== undefined;
    return [
      { name: domain, context, isOwn: true },
      ...(hasWww ? [{ name: `www.${domain}`, context, isOwn: false }] : []),
    ];
  } catch {
    return [];
  }
}
