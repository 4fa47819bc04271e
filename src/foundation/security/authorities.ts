import { createPrivateKey, X509Certificate } from 'node:crypto';
import { failure, type Result, success } from '../base/index.ts';
import { type Credential, newAuthority, publicKeyHashOf } from './certificate.ts';
import { caWarningDays, earliestClockMs, retiredAuthoritiesMax } from './limits.ts';

/** The certificate authority of a system, and those that it has replaced. */
export interface Authorities {
  readonly authority: Credential;
  /** The newest first. Missing if the authority was never replaced. */
  readonly retired?: readonly Credential[];
}

const dayMs = 86_400_000;
const keyPattern = /-----BEGIN PRIVATE KEY-----[^-]+-----END PRIVATE KEY-----/g;
const certificatePattern = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Returns all authorities, the current one first. */
export function listOf({ authority, retired = [] }: Authorities): readonly Credential[] {
  return [authority, ...retired];
}

/** The first of a list becomes the current authority. Repeated ones and the oldest beyond the limit are left out. */
export function authoritiesOf(list: readonly Credential[]): Authorities {
  const ids = list.map(idOfAuthority);
  const [authority, ...retired] = list.filter((_, i) => ids.indexOf(ids[i]!) === i);
  return { authority: authority!, ...(retired.length > 0 && { retired: retired.slice(0, retiredAuthoritiesMax) }) };
}

/** Each peer asks every second, and parsing a key takes milliseconds. */
const knownIds = new WeakMap<Credential, string>();

/** The hash of its public key, by which records name an authority. */
export function idOfAuthority(authority: Credential): string {
  const id = knownIds.get(authority) ?? publicKeyHashOf(authority.key);
  knownIds.set(authority, id);
  return id;
}

/** The keys and certificates as PEM, the current ones first. */
export function textOfAuthorities(authorities: Authorities): string {
  return listOf(authorities)
    .map(({ key, certificate }) => key + certificate)
    .join('');
}

/**
 * Parses the output of `textOfAuthorities`, with any line endings. Undefined if a key is missing or damaged, or its
 * certificate was not made by Selfman: peers could not sign with it.
 */
export function authoritiesIn(text: string): Authorities | undefined {
  try {
    const certificates = (text.match(certificatePattern) ?? []).map((pem) => new X509Certificate(unindented(pem)));
    const found = (text.match(keyPattern) ?? []).map((pem) => {
      const privateKey = createPrivateKey(unindented(pem));
      const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
      const subject = `CN=Selfman ${publicKeyHashOf(key).slice(0, 16)}`;
      const own = certificates.find((one) => one.subject === subject && one.checkPrivateKey(privateKey));
      return own && { key, certificate: own.toString() };
    });
    return found.length > 0 && found.every((one) => one !== undefined) ? authoritiesOf(found) : undefined;
  } catch {
    return undefined;
  }
}

function unindented(pem: string): string {
  return pem.replaceAll(/\s*[\r\n]\s*/g, '\n');
}

/** Returns why certificates created now would be invalid; undefined if the clock is plausible. */
export function clockProblem(nowMs: number): string | undefined {
  if (nowMs >= earliestClockMs) return undefined;
  return `the clock of this machine says ${dayOf(nowMs)}, so its certificates are invalid. Set the clock`;
}

/**
 * Creates an authority. Fails if the clock is wrong, because the certificate would have expired once the clock is set.
 */
export function createAuthority(nowMs: number): Result<Credential, string> {
  const problem = clockProblem(nowMs);
  return problem === undefined ? success(newAuthority(nowMs)) : failure(`${problem} and try again`);
}

/** Reissues the certificate of an authority that an older version created under a wrong clock; else undefined. */
export function repairedAuthority(authority: Credential, nowMs: number): Credential | undefined {
  const isVoid = expiryOf(authority) < earliestClockMs && clockProblem(nowMs) === undefined;
  return isVoid ? newAuthority(nowMs, authority.key) : undefined;
}

/** Returns a warning during the last year of an authority. */
export function expiryWarning(authority: Credential, nowMs: number): string | undefined {
  const expiresMs = expiryOf(authority);
  if (expiresMs - nowMs > caWarningDays * dayMs) return undefined;
  return `The certificate of this system expires on ${dayOf(expiresMs)}.`;
}

function expiryOf({ certificate }: Credential): number {
  return Date.parse(new X509Certificate(certificate).validTo);
}

export function dayOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10);
}
