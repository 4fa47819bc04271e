/**
 * These addresses exist only inside the network namespaces of one peer. They lie in Docker's range, which programs
 * already trust as that of their proxy.
 */
const prefix = '172.29';

export const ownNetwork = `${prefix}.0.0/16`;
/** Between a namespace and `slirp4netns`, which passes DNS queries on at the third address. */
export const outboundNetwork = `${prefix}.0.0/24`;
export const resolverAddress = `${prefix}.0.3`;
/** Docker's. It is routed to the switch, so a container can have a name server of its own at port 53. */
export const nameServerAddress = '127.0.0.11';
export const nameServerPort = 53;
/** The end of the names by which these addresses are looked up. */
export const reverseZone = `.${prefix.split('.').reverse().join('.')}.in-addr.arpa`;
/** The source of all connections to a container. */
export const switchAddress = `${prefix}.1.1`;
/** One block for each application, with one address for each service. */
export const serviceNetwork = `${prefix}.128.0/17`;
export const blocksMax = 256;
export const blockSize = 128;
export const containersMax = 16_000;

export function blockAt(block: number): string {
  return `${serviceAddressAt(block, 0)}/${32 - Math.log2(blockSize)}`;
}

export function serviceAddressAt(block: number, service: number): string {
  return addressAt(128 * 256 + block * blockSize + service);
}

export function containerAddressAt(container: number): string {
  return addressAt(64 * 256 + container);
}

function addressAt(offset: number): string {
  return `${prefix}.${offset >> 8}.${offset & 255}`;
}

/** Gives each key a number. A number that became free is used last, because programs may remember it. */
export class Numbering<Key> {
  readonly #numbers = new Map<Key, number>();
  readonly #count: number;
  #last = 0;

  constructor(count: number) {
    this.#count = count;
  }

  /** Throws if all are in use. */
  of(key: Key): number {
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    if (this.#numbers.size === this.#count) throw new Error('this peer has no address left for it');

    const used = new Set(this.#numbers.values());
    do this.#last = (this.#last + 1) % this.#count;
    while (used.has(this.#last));

    this.#numbers.set(key, this.#last);
    return this.#last;
  }

  retain(isUsed: (key: Key) => boolean): void {
    for (const key of this.#numbers.keys()) if (!isUsed(key)) this.#numbers.delete(key);
  }
}
