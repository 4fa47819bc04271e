import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { HostCertificate } from '../../../apps/runner/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { CertificateOrders, CertificateReport } from '../../../management/httpApi/index.ts';
import { type RecordMirror, systemRecords } from '../../../store/records/index.ts';
import { challengeKeptMs } from '../core/limits.ts';
import { type RecordStore, readMirror, unreachable } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { FailedOrders, Lifetime } from './renewal.ts';

/** A certificate for a host name, as its record has it. */
interface CertificateRecord {
  readonly domain: string;
  readonly certificate: string;
  /** Sealed. */
  readonly key: string;
  readonly expiresMs: number;
  /** When it was stored; missing in records of version 0.3. */
  readonly receivedMs?: number;
  /** An operator renews it; otherwise the system does. */
  readonly isGiven: boolean;
}

/** An account with a certificate authority that speaks ACME (RFC 8555). */
export interface AcmeAccount {
  readonly directory: string;
  /** Empty: the authority has no contact. */
  readonly email: string;
  /** Sealed. */
  readonly key: string;
}

const { acmeAccount, certificates, challenges, failedOrders, ordersOff } = systemRecords;

/** The certificates of the host names of applications. */
export class CertificateRecords {
  readonly #records: RecordStore;
  readonly #seal: SecretSeal;
  readonly #certificates: RecordMirror<CertificateRecord>;

  constructor(records: RecordStore, seal: SecretSeal) {
    this.#records = records;
    this.#seal = seal;
    this.#certificates = records.mirror(certificates);
  }

  /** Stores a certificate with its key, unless they do not belong together or to the domain. */
  async set(domain: string, certificate: string, key: string, isGiven: boolean): Promise<Result<undefined, string>> {
    const checked = expiryOf(domain, certificate, key);
    if (!checked.ok) return checked;
    const record = { domain, certificate, key: this.#seal.seal(key), expiresMs: checked.value, isGiven };
    const stored = await this.#records.put(certificates.at(domain), { ...record, receivedMs: Date.now() });
    if (stored.ok) await this.setFailedOrders(domain, undefined);
    return stored.ok ? success(undefined) : stored;
  }

  /** Fails if the domain has none. */
  async remove(domain: string): Promise<Result<undefined, string>> {
    const found = await this.#records.get(certificates.at(domain));
    if (found.ok && found.value === undefined) return failure(`${domain} has no certificate`);
    return found.ok && (await this.#records.delete(certificates.at(domain))).ok
      ? success(undefined)
      : failure(unreachable);
  }

  /** Undefined while the store is unreachable; the same below. */
  async #all(): Promise<readonly CertificateRecord[] | undefined> {
    const found = await readMirror(this.#certificates);
    return found && [...found.values()];
  }

  /** `withMissing`: also the domains that have none because their orders fail. */
  async list(withMissing: boolean): Promise<readonly CertificateReport[] | undefined> {
    const [all, failed] = await Promise.all([this.#all(), this.failedOrders()]);
    if (all === undefined || failed === undefined) return undefined;
    const missing = [...failed.keys()].filter((domain) => withMissing && all.every((one) => one.domain !== domain));
    return [...all, ...missing.map((domain) => ({ domain, expiresMs: 0, isGiven: false }))].map(
      ({ domain, expiresMs, isGiven }) => {
        const failure = isGiven ? undefined : failed.get(domain);
        return {
          domain,
          expiresMs,
          isGiven,
          ...(failure && { problem: failure.problem, retryAtMs: failure.retryAtMs }),
        };
      },
    );
  }

  /** Returns the lifetime of each domain's certificate, or `given` if an operator renews it. */
  async lifetimes(): Promise<ReadonlyMap<string, Lifetime | 'given'> | undefined> {
    const entries = (await this.#all())?.map(({ domain, certificate, receivedMs = 0, expiresMs, isGiven }) => {
      if (isGiven) return [domain, 'given'] as const;

      const validFromMs = Date.parse(new X509Certificate(certificate).validFrom);
      return [domain, { validFromMs, receivedMs, expiresMs }] as const;
    });
    return entries && new Map<string, Lifetime | 'given'>(entries);
  }

  async failedOrders(): Promise<ReadonlyMap<string, FailedOrders> | undefined> {
    const found = await this.#records.list(failedOrders);
    return found.ok ? found.value : undefined;
  }

  /** In the store, so that the pause outlasts a change of the manager. */
  async setFailedOrders(domain: string, failed: FailedOrders | undefined): Promise<void> {
    const record = failedOrders.at(domain);
    await (failed === undefined ? this.#records.delete(record) : this.#records.put(record, failed));
  }

  async forIngress(): Promise<readonly HostCertificate[] | undefined> {
    return (await this.#all())?.flatMap(({ domain, certificate, key }) => {
      try {
        return [{ domain, certificate, key: this.#seal.open(key) }];
      } catch {
        // It was sealed by another system.
        return [];
      }
    });
  }

  async account(): Promise<(Omit<AcmeAccount, 'key'> & { readonly key: string }) | undefined> {
    const found = await this.#records.get(acmeAccount);
    if (!found.ok || found.value === undefined) return undefined;
    const { key, ...account } = found.value;
    return { ...account, key: this.#seal.open(key) };
  }

  /** Domains whose orders have failed are tried again at once. */
  async setAccount({ key, ...account }: AcmeAccount): Promise<Result<undefined, string>> {
    const record = { ...account, key: this.#seal.seal(key) };
    const stored = await this.#records.transact(async (tx) => {
      tx.put(acmeAccount, record);
      tx.delete(ordersOff);
    });
    for (const domain of (await this.failedOrders())?.keys() ?? []) await this.setFailedOrders(domain, undefined);
    return stored.ok ? success(undefined) : stored;
  }

  async orders(): Promise<CertificateOrders | undefined> {
    const [account, off] = await Promise.all([this.#records.get(acmeAccount), this.#records.get(ordersOff)]);
    if (!account.ok || !off.ok) return undefined;

    return off.value ? 'off' : account.value ? 'on' : 'unset';
  }

  /** The certificates that exist are still renewed, because browsers remember the redirect to them. */
  async turnOrdersOff(): Promise<Result<unknown, string>> {
    return this.#records.put(ordersOff, true);
  }

  /** Returns the responses to the pending ACME challenges, by token. */
  async challenges(): Promise<Readonly<Record<string, string>> | undefined> {
    const found = await this.#records.list(challenges);
    return found.ok ? Object.fromEntries(found.value) : undefined;
  }

  async setChallenge(token: string, response: string): Promise<void> {
    await this.#records.put(challenges.at(token), response, { expiresAfterMs: challengeKeptMs });
  }
}

/** When a certificate expires, if it fits its key and the domain. */
function expiryOf(domain: string, certificate: string, key: string): Result<number, string> {
  try {
    const read = new X509Certificate(certificate);
    // An ingress must be able to use all of it, also the certificates that follow.
    createSecureContext({ cert: certificate, key });
    if (!read.checkPrivateKey(createPrivateKey(key))) return failure('the key does not belong to the certificate');
    if (read.checkHost(domain) === undefined)
      return failure(`the certificate is for ${read.subjectAltName?.replaceAll('DNS:', '') ?? read.subject}`);

    const expiresMs = Date.parse(read.validTo);
    return expiresMs > Date.now() ? success(expiresMs) : failure(`the certificate has expired on ${read.validTo}`);
  } catch (error) {
    return failure(`a file is no certificate or key in PEM form (${(error as Error).message})`);
  }
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    certificates: CertificateRecord;
    acmeAccount: AcmeAccount;
    failedOrders: FailedOrders;
    ordersOff: true;
  }
}
