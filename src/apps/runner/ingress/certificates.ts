import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { wildcardOf } from '../../../foundation/base/index.ts';

/** A certificate for the host name of an application, and its key, as PEM. */
export interface HostCertificate {
  readonly domain: string;
  readonly certificate: string;
  readonly key: string;
}

const challengePath = '/.well-known/acme-challenge/';

/** The certificates of host names, and the responses to ACME challenges. */
export class Certificates {
  #contexts = new Map<string, SecureContext>();
  #challenges: Readonly<Record<string, string>> = {};

  follow(certificates: readonly HostCertificate[], challenges: Readonly<Record<string, string>>): void {
    this.#challenges = challenges;
    const all = certificates.flatMap(contextsOf);
    // A certificate for the exact name comes last, so it takes precedence.
    this.#contexts = new Map(
      all.sort((a, b) => Number(a.isOwn) - Number(b.isOwn)).map((one) => [one.name, one.context]),
    );
  }

  contextFor(domain: string): SecureContext | undefined {
    const name = domain.toLowerCase();
    return this.#contexts.get(name) ?? this.#contexts.get(wildcardOf(name));
  }

  /** Returns the response to an ACME challenge; undefined for other requests. */
  challengeResponse(path = ''): string | undefined {
    const token = path.startsWith(challengePath) ? path.slice(challengePath.length) : '';
    return Object.hasOwn(this.#challenges, token) ? this.#challenges[token] : undefined;
  }
}

/**
 * Returns TLS contexts for its domain, and for `www.` if it covers that. A damaged certificate has none, so the others
 * are still served.
 */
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
