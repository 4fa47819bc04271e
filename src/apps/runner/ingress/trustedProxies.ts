import type { IncomingMessage } from 'node:http';
import { type BlockList, isIP } from 'node:net';
import { cloudflareProxies } from '../../../management/autopilot/index.ts';
import { cloudflareNetworks, familyOf, isNetwork, listOfNetworks } from '../links/index.ts';

/** The address of a client, and the scheme and host that it requested. */
export interface Origin {
  readonly address: string;
  readonly scheme: 'http' | 'https';
  /** With the port; undefined if the request names none. */
  readonly host: string | undefined;
  /** Whether a trusted proxy sent it. */
  readonly isProxied: boolean;
}

/** The proxies in front of the ingress whose `X-Forwarded-*` headers are trusted. */
export class TrustedProxies {
  /** The networks of the peer's option. */
  readonly #own: readonly string[];
  #followed: string | undefined;
  #list: BlockList | undefined;
  #cloudflare: BlockList | undefined;

  /** Each of `networks` passes `isNetwork`. */
  constructor(networks: readonly string[] = []) {
    this.#own = networks;
    this.follow([]);
  }

  /** Also trusts the entries of `proxies` in the policy. A word that only a later version knows is skipped. */
  follow(entries: readonly string[]): void {
    if (entries.join() === this.#followed) return;

    const networks = [...this.#own, ...entries.filter(isNetwork)];
    this.#followed = entries.join();
    this.#list = networks.length === 0 ? undefined : listOfNetworks(networks);
    this.#cloudflare = entries.includes(cloudflareProxies) ? listOfNetworks(cloudflareNetworks) : undefined;
  }

  originOf({ headers, socket }: IncomingMessage): Origin {
    const sender = socket.remoteAddress ?? '';
    const host = headers.host ?? (headers[':authority'] as string | undefined);
    const scheme = 'encrypted' in socket ? 'https' : 'http';
    if (!this.isTrusted(sender)) return { address: sender, scheme, host, isProxied: false };

    // Each proxy appends its sender. Entries before the last untrusted one may be forged.
    const chain = listIn(headers['x-forwarded-for'] ?? headers['x-real-ip']).map(withoutPort);
    // Anyone can send from within Cloudflare by a Worker, so only the entry that Cloudflare itself has added counts.
    const hops = [...chain, sender];
    const isClient = (address: string, i: number): boolean =>
      !this.isTrusted(address) || isIn(this.#cloudflare, hops[i + 1]!);
    const client = chain.findLast(isClient) ?? chain[0] ?? '';
    // Traefik writes `ws` and `wss` for websockets.
    const named = listIn(headers['x-forwarded-proto'])[0]?.toLowerCase().replace(/^ws/, 'http');
    // Cloudflare keeps the host of a request, and passes on the `X-Forwarded-Host` that a client has written.
    const hosts = isIn(this.#cloudflare, sender) ? [] : listIn(headers['x-forwarded-host']);
    return {
      address: isIP(client) === 0 ? sender : client,
      scheme: named === 'http' || named === 'https' ? named : scheme,
      host: hosts.at(-1) ?? host,
      isProxied: true,
    };
  }

  isTrusted(address: string): boolean {
    return isIn(this.#list, address) || isIn(this.#cloudflare, address);
  }
}

function isIn(list: BlockList | undefined, address: string): boolean {
  return list !== undefined && isIP(address) !== 0 && list.check(address, familyOf(address));
}

function listIn(header: string | readonly string[] = ''): readonly string[] {
  return String(header)
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

/** Some proxies write `203.0.113.7:51234` or `[2001:db8::7]:51234`. */
function withoutPort(address: string): string {
  return address.replace(/^\[(.+)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
}
