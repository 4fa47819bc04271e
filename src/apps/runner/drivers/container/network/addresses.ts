import { createHash } from 'node:crypto';

/**
 * These addresses exist only inside the network namespaces of one peer. They lie in Docker's range, which programs
 * already trust as that of their proxy.
 */
const prefix = '172.29';

export const ownNetwork = `${prefix}.0.0/16`;
/** Clouds hand out the credentials of a machine there. */
export const linkLocalNetwork = '169.254.0.0/16';
/** Between a namespace and `slirp4netns`, which passes DNS queries on at the third address. */
export const outboundNetwork = `${prefix}.0.0/24`;
export const outboundGateway = `${prefix}.0.2`;
export const resolverAddress = `${prefix}.0.3`;
/** Docker's. It is routed to the switch, so a container can have a name server of its own at port 53. */
export const nameServerAddress = '127.0.0.11';
export const nameServerPort = 53;
/** The end of the names by which these addresses are looked up. */
export const reverseZone = `.${prefix.split('.').reverse().join('.')}.in-addr.arpa`;
/** The router of each container, and the source of connections that come from no container. */
export const switchAddress = `${prefix}.1.1`;

/** A part of the network, by the third number of its first address and the count of such numbers. */
export interface AddressRange {
  readonly first: number;
  readonly count: number;
}

export const instanceRange: AddressRange = { first: 64, count: 64 };
export const serviceRange: AddressRange = { first: 128, count: 128 };

/** Some programs refuse an address that ends in 0 or 255. */
const hostsPerNumber = 254;

export function networkOf({ first, count }: AddressRange): string {
  return `${prefix}.${first}.0/${24 - Math.log2(count)}`;
}

/** Whether an address is that of a container or its service. */
export function isContainerAddress(address: string): boolean {
  return address.startsWith(`${prefix}.`) && Number(address.split('.')[2]) >= instanceRange.first;
}

/**
 * Gives each key an address. It follows from the hash of the key, so that all peers choose the same one. A key keeps its
 * address, and a later one with the same hash gets the next free one.
 */
export class AddressPool {
  readonly #range: AddressRange;
  readonly #addresses = new Map<string, string>();
  readonly #used = new Set<string>();

  constructor(range: AddressRange) {
    this.#range = range;
  }

  get size(): number {
    return this.#range.count * hostsPerNumber;
  }

  /** Throws if all are in use. */
  of(key: string): string {
    const known = this.#addresses.get(key);
    if (known !== undefined) return known;
    if (this.#used.size === this.size) throw new Error('this peer has no address left for it');

    let number = createHash('sha256').update(key).digest().readUInt32BE();
    while (this.#used.has(this.#addressAt(number))) number++;

    const address = this.#addressAt(number);
    this.#addresses.set(key, address);
    this.#used.add(address);
    return address;
  }

  /** Keeps the addresses of exactly these keys. All peers take new ones in the same order. */
  follow(keys: ReadonlySet<string>): void {
    for (const [key, address] of this.#addresses) {
      if (keys.has(key)) continue;

      this.#addresses.delete(key);
      this.#used.delete(address);
    }

    for (const key of [...keys].filter((one) => !this.#addresses.has(one)).sort()) this.of(key);
  }

  #addressAt(number: number): string {
    const place = number % this.size;

    return `${prefix}.${this.#range.first + Math.floor(place / hostsPerNumber)}.${1 + (place % hostsPerNumber)}`;
  }
}
