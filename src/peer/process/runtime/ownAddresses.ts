import type { ReportedAddresses } from '../../../apps/hosting/index.ts';
import { canonicalAddress, isWildcard, publicAddressOf } from '../../../foundation/base/index.ts';
import { machineAddresses } from '../../../foundation/security/index.ts';
import { interfacesAgeMsMax, ownAddressesMax } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';

type AddressOptions = Pick<CheckedOptions, 'hosts' | 'ingress' | 'publicAddresses'>;

/** The public addresses of this peer. */
export class OwnAddresses {
  readonly #options: AddressOptions;
  readonly #list: typeof machineAddresses;
  #onInterfaces: readonly string[] = [];
  #listedMs = Number.NEGATIVE_INFINITY;

  constructor(options: AddressOptions, list = machineAddresses) {
    this.#options = options;
    this.#list = list;
  }

  get report(): ReportedAddresses {
    if (performance.now() - this.#listedMs >= interfacesAgeMsMax) this.#listInterfaces();

    return { given: this.#options.publicAddresses, onInterfaces: this.#onInterfaces };
  }

  /** After a failure the last list stays, because a missing address would leave DNS. */
  #listInterfaces(): void {
    const { hosts, ingress } = this.#options;
    const all = this.#list()?.flatMap((address) => publicAddressOf(address) ?? []);
    const served = all?.filter((address) => hosts && ingress.some(({ host }) => isServedAt(host, address)));

    this.#listedMs = performance.now();
    if (served !== undefined) this.#onInterfaces = [...new Set(served)].slice(0, ownAddressesMax);
  }
}

/** A server at `::` also takes IPv4, and one at `0.0.0.0` takes no IPv6. */
function isServedAt(host: string, address: string): boolean {
  return isWildcard(host) ? host.includes(':') || !address.includes(':') : canonicalAddress(host) === address;
}
