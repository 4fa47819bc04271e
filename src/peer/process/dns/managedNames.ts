import { setTimeout as pause } from 'node:timers/promises';
import { type AddressPlan, type AddressType, changeOf, type PeerAddress } from '../../../apps/hosting/index.ts';
import { dnsAccessOf, dnsTtlMsDefault, entriesOfList, type Settings } from '../../../management/autopilot/index.ts';
import { challengeAliasesMax, cloudflareTtlMsMin, dnsNamesAtOnce, dnsSpreadMsMax } from './limits.ts';
import { AliasError, type DnsProvider, RateLimitError, type RecordSet } from './provider.ts';

export type DnsSettings = Pick<Settings, 'dnsProvider' | 'dnsNames' | 'dnsTtlMs'>;

/** The addresses of one name and type. */
export interface ComparedSet extends RecordSet {
  /** Before and after the change. */
  readonly found: readonly string[];
  readonly present: readonly string[];
  readonly isProxied: boolean;
}

/** The outcome of one comparison of all names. */
export interface Comparison {
  /** The addresses that were changed for at least one name, or would have been. */
  readonly added: readonly PeerAddress[];
  readonly removed: readonly PeerAddress[];
  /** The addresses that some name has now. */
  readonly present: ReadonlySet<string>;
  readonly sets: readonly ComparedSet[];
  /** The first failure. The other names were compared all the same, unless the provider limits the rate. */
  readonly error: Error | undefined;
}

type Outcome = Pick<Comparison, 'added' | 'removed'> & ComparedSet;

/** The names of `dns.names` at their provider. DNS-1: no other record is touched, apart from their ACME challenges. */
export class ManagedNames {
  readonly ttlMs: number;
  readonly #names: readonly string[];
  readonly #provider: Promise<DnsProvider>;

  constructor({ dnsProvider = '', dnsNames, dnsTtlMs = dnsTtlMsDefault }: DnsSettings) {
    this.ttlMs = dnsAccessOf(dnsProvider)?.kind === 'cloudflare' ? Math.max(dnsTtlMs, cloudflareTtlMsMin) : dnsTtlMs;
    this.#names = entriesOfList(dnsNames);
    this.#provider = openProvider(dnsProvider);
  }

  get wildcards(): readonly string[] {
    return this.#names.filter((name) => name.startsWith('*.'));
  }

  /** `mayUpdate` is called before each change. If it returns false, the change is only reported. */
  async compare(plan: AddressPlan, mayUpdate: () => Promise<boolean>): Promise<Comparison> {
    const outcomes: Outcome[] = [];
    const errors: Error[] = [];

    const queue = [...this.#names];
    const work = async (): Promise<void> => {
      for (let name = queue.shift(); name !== undefined; name = queue.shift()) {
        try {
          const ipv4 = await this.#compareSet({ name, type: 'A' }, plan, mayUpdate);
          outcomes.push(ipv4);

          const hasIpv4 = plan.serving.some(({ address }) => ipv4.present.includes(address));
          outcomes.push(await this.#compareSet({ name, type: 'AAAA' }, plan, mayUpdate, hasIpv4));
        } catch (error) {
          errors.push(error as Error);
        }

        if (errors.some((error) => error instanceof RateLimitError)) return;
      }
    };
    await Promise.all(Array.from({ length: dnsNamesAtOnce }, work));

    return {
      added: [...new Set(outcomes.flatMap(({ added }) => added))],
      removed: [...new Set(outcomes.flatMap(({ removed }) => removed))],
      present: new Set(outcomes.flatMap(({ present }) => present)),
      sets: outcomes,
      error: summaryOf(errors),
    };
  }

  /** Publishes the response to a challenge for a wildcard (DNS-01). Resolves with the function that removes it. */
  async publishChallenge(wildcard: string, response: string): Promise<() => Promise<void>> {
    const provider = await this.#provider;
    const set = await behindAliases(provider, { name: wildcard.replace('*', '_acme-challenge'), type: 'TXT' });
    const ttlSeconds = this.#ttlSeconds;

    await provider.update(set, { kept: [response], ttlSeconds, removed: [] });
    await pause(Math.min(this.ttlMs, dnsSpreadMsMax), undefined, { ref: false });

    return () => provider.update(set, { kept: [], ttlSeconds, removed: [response] });
  }

  get #ttlSeconds(): number {
    return Math.ceil(this.ttlMs / 1_000);
  }

  async #compareSet(
    { name, type }: RecordSet & { readonly type: AddressType },
    plan: AddressPlan,
    mayUpdate: () => Promise<boolean>,
    hasIpv4 = false,
  ): Promise<Outcome> {
    const provider = await this.#provider;
    const { values, isKeptLongerThan, isProxied = false } = await provider.read({ name, type });
    const { kept = [], added = [], removed = [] } = changeOf(plan, type, values, hasIpv4) ?? {};
    const outcome = { name, type, found: values, isProxied, added, removed };
    const isDue = added.length + removed.length > 0 || (kept.length > 0 && isKeptLongerThan(this.#ttlSeconds));
    if (!isDue || !(await mayUpdate())) return { ...outcome, present: values };

    const keptValues = kept.map(({ address }) => address);
    const removedValues = removed.map(({ address }) => address);
    await provider.update({ name, type }, { kept: keptValues, ttlSeconds: this.#ttlSeconds, removed: removedValues });

    return { ...outcome, present: [...keptValues, ...values.filter((value) => !removedValues.includes(value))] };
  }
}

/** A challenge is often delegated to another zone, whose key can do less harm. */
async function behindAliases(provider: DnsProvider, set: RecordSet, left = challengeAliasesMax): Promise<RecordSet> {
  try {
    await provider.read(set);
    return set;
  } catch (error) {
    if (!(error instanceof AliasError)) throw error;
    if (left === 0) throw new Error(`${set.name} is one of more than ${challengeAliasesMax} aliases (CNAME) in a row`);

    return behindAliases(provider, { ...set, name: error.target }, left - 1);
  }
}

/** Returns a rate limit, or else the first failure with the number of different ones. */
function summaryOf(errors: readonly Error[]): Error | undefined {
  const [first, ...others] = new Set(errors.map(({ message }) => message));
  if (first === undefined) return undefined;

  const limit = errors.find((error) => error instanceof RateLimitError);
  return (
    limit ?? (others.length === 0 ? errors[0] : new Error(`${first} (the first of ${others.length + 1} problems)`))
  );
}

/** The code of a provider is loaded when the policy names it. */
async function openProvider(address: string): Promise<DnsProvider> {
  const access = dnsAccessOf(address);
  if (access?.kind === 'cloudflare') return new (await import('./cloudflare.ts')).CloudflareProvider(access.token);
  if (access?.kind === 'rfc2136') return new (await import('./rfc2136.ts')).Rfc2136Provider(access);

  const refuse = () => Promise.reject(new Error('dns.provider needs a newer version'));
  return { read: refuse, update: refuse };
}
