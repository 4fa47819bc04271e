import { isIPv4, isIPv6 } from 'node:net';
import { isLoopback } from '../../../foundation/base/index.ts';
import { TokenBucket } from '../../stream/index.ts';
import { addressesMax } from '../limits.ts';

/** Returns the 4 or 16 bytes of an IP address; none if it is invalid. IPv4 mapped into IPv6 counts as IPv4. */
export function bytesOfAddress(address: string): Buffer {
  const bare = address.replace(/%.*/, '');
  if (isIPv4(bare)) return Buffer.from(bare.split('.').map(Number));
  if (!isIPv6(bare)) return Buffer.alloc(0);

  // The URL parser replaces a dotted ending by two groups.
  const [head = [], tail = []] = new URL(`http://[${bare}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) => half.split(':').filter(Boolean));
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill('0'), ...tail];
  const hex = groups.map((group) => group.padStart(4, '0')).join('');
  return Buffer.from(hex.replace(/^0{20}ffff/, ''), 'hex');
}

/** Returns an IPv4 address, or the /64 prefix of an IPv6 address. */
export function networkOf(address: string): string {
  const bytes = bytesOfAddress(address);
  return bytes.length === 16 ? `${bytes.toString('hex', 0, 8).replace(/.{4}/g, '$&:')}:/64` : bytes.join('.');
}

/** Whether an `http:`, `https:` or `stun:` URL names the machine that uses it. */
export function isLoopbackUrl(url: string): boolean {
  const http = url.replace(/^stun:/, 'http://');
  const host = URL.canParse(http) ? new URL(http).hostname.replace(/^\[|\]$/g, '') : '';
  return isLoopback(host);
}

/** A rate limit for each network, with a burst of one second. */
export class NetworkLimit {
  readonly #perSecond: number;
  readonly #buckets = new Map<string, TokenBucket>();

  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  take(network: string, nowMs: number): boolean {
    const bucket = this.#buckets.get(network) ?? new TokenBucket();
    this.#buckets.set(network, bucket);
    if (this.#buckets.size > addressesMax) this.#buckets.delete(this.#buckets.keys().next().value!);
    return bucket.take(nowMs, 1, this.#perSecond, this.#perSecond);
  }
}
