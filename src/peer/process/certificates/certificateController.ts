import { setTimeout as pause } from 'node:timers/promises';
import { type App, addressesIn, releaseOf } from '../../../apps/hosting/index.ts';
import type { HostCertificate } from '../../../apps/runner/index.ts';
import { failure, type Result, wildcardOf } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { acmeOrdersMax, certificateRefreshMs, certificateRetryMs, challengeSpreadMs } from '../core/limits.ts';
import type { ManagedNames } from '../dns/index.ts';
import { type OrderFailure, orderCertificate } from './acmeOrder.ts';
import type { AcmeAccount, CertificateRecords } from './certificateRecords.ts';
import { type FailedOrders, isNearExpiry, isOrderDue, type Lifetime, mayBeginOrders, withFailure } from './renewal.ts';

/** The interface by which the controller reaches its peer. */
export interface CertificateHost {
  readonly records: CertificateRecords;
  readonly log: Log;
  apps(): Promise<readonly App[] | undefined>;
  /** Returns the names that the system keeps in DNS, if there are any. */
  dns?(): Pick<ManagedNames, 'wildcards' | 'publishChallenge'> | undefined;
  /** Returns the records with fenced writes if this peer is the manager now. */
  manage(): Promise<CertificateRecords | undefined>;
  /** All ingresses of this peer use these from now on. */
  use(certificates: readonly HostCertificate[], challenges: Readonly<Record<string, string>>): void;
}

/** Gives the ingress of this peer its certificates. The manager asks the authority for those that are missing. */
export class CertificateController {
  readonly #host: CertificateHost;
  /** The domains whose order is under way. */
  readonly #ordering = new Set<string>();
  #timer: NodeJS.Timeout | undefined;
  #hasRead = false;
  #isOver = false;

  constructor(host: CertificateHost) {
    this.#host = host;
    this.#schedule();
  }

  stop(): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
  }

  #schedule(): void {
    if (this.#isOver) return;
    const onTimeout = (): void => {
      this.reconcile()
        .catch((error: Error) => this.#warn(`certificates cannot be ordered: ${error.message}`))
        .finally(() => this.#schedule());
    };
    this.#timer = setTimeout(onTimeout, this.#hasRead ? certificateRefreshMs : certificateRetryMs).unref();
  }

  /** While the store is unreachable the ingress keeps its certificates, and nothing is ordered. */
  async reconcile(): Promise<void> {
    const { records, use, manage } = this.#host;
    const [certificates, challenges] = await Promise.all([records.forIngress(), records.challenges()]);
    if (certificates === undefined || challenges === undefined) return;

    this.#hasRead = true;
    use(certificates, challenges);

    const fenced = await manage();
    if (fenced !== undefined) await this.#orderDue(fenced);
  }

  async #orderDue(records: CertificateRecords): Promise<void> {
    const account = await records.account();
    if (account === undefined) return;

    // An order that ends during the reads may be missing from them.
    const busy = new Set(this.#ordering);
    const [apps, lifetimes, failed, orders] = await Promise.all([
      this.#host.apps(),
      records.lifetimes(),
      records.failedOrders(),
      records.orders(),
    ]);
    if (apps === undefined || lifetimes === undefined || failed === undefined || orders === undefined) return;

    const wildcards = this.#host.dns?.()?.wildcards ?? [];
    const usable = wildcards.filter((wildcard) => !failed.has(wildcard) || isLasting(lifetimes.get(wildcard)));

    // A certificate for the exact name takes precedence, so one that exists is renewed.
    const needsOwn = (domain: string): boolean => lifetimes.has(domain) || !usable.includes(wildcardOf(domain));
    const mayOrder = (domain: string): boolean =>
      lifetimes.has(domain) || mayBeginOrders(domain, account.directory, orders);
    const domains = new Set([...wildcards, ...[...domainsOf(apps)].filter(needsOwn)].filter(mayOrder));

    for (const domain of failed.keys()) if (!domains.has(domain)) await records.setFailedOrders(domain, undefined);
    for (const [domain, held] of lifetimes)
      if (held !== 'given' && held.expiresMs < Date.now() && !domains.has(domain)) await records.remove(domain);

    for (const domain of domains) {
      const held = lifetimes.get(domain);
      const isDue = held !== 'given' && isOrderDue(held, failed.get(domain), Date.now());
      if (!isDue || busy.has(domain) || this.#ordering.size >= acmeOrdersMax) continue;

      this.#ordering.add(domain);
      void this.#order(records, account, domain, failed.get(domain)).finally(() => this.#ordering.delete(domain));
    }
  }

  async #order(
    records: CertificateRecords,
    account: AcmeAccount,
    domain: string,
    before: FailedOrders | undefined,
  ): Promise<void> {
    const done = await this.#fetch(records, account, domain);
    if (done.ok) return;
    await records.setFailedOrders(domain, withFailure(before, done.error, Date.now()));
    this.#warn(`there is no new certificate for ${domain} yet: ${done.error.problem}`);
  }

  async #fetch(
    records: CertificateRecords,
    account: AcmeAccount,
    domain: string,
  ): Promise<Result<undefined, OrderFailure>> {
    let removeChallenge: (() => Promise<void>) | undefined;
    const ordered = await orderCertificate(account, domain, async (token, response) => {
      if (domain.startsWith('*.')) {
        removeChallenge = await this.#host.dns?.()?.publishChallenge(domain, response);
        return;
      }

      await records.setChallenge(token, response);
      // The authority may ask any peer.
      await pause(challengeSpreadMs, undefined, { ref: false });
    });

    await removeChallenge?.().catch(({ message }: Error) =>
      this.#warn(`the challenge of ${domain} stays in DNS: ${message}`),
    );
    if (!ordered.ok) return ordered;

    const stored = await records.set(domain, ordered.value.certificate, ordered.value.key, false);
    return stored.ok ? stored : failure({ problem: stored.error, retryAfterMs: 0 });
  }

  #warn(text: string): void {
    this.#host.log.note('warn', 'certificates', () => text);
  }
}

/** A wildcard that lasts keeps serving after a failed renewal: single certificates publish names, and have a quota. */
function isLasting(held: Lifetime | 'given' | undefined): boolean {
  return held === 'given' || (held !== undefined && !isNearExpiry(held, Date.now()));
}

/** Returns the domains of the releases that serve, and of the newest ones. */
function domainsOf(apps: readonly App[]): ReadonlySet<string> {
  const releases = apps.flatMap((app) => [releaseOf(app, app.live), app.releases.at(-1)]);
  return new Set(releases.flatMap(addressesIn).map(({ domain }) => domain));
}
