import { failure, type Result, success } from './result.ts';

/** A name or IP address, and a TCP port from 0 to 65535. */
export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port`. An IPv6 host is in brackets. */
export function parseAddress(address: string): Result<HostAndPort, string> {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(address);
  const port = Number(match?.[3]);
  if (match === null || port > 65535)
    return failure(`${address} is not a valid address: write it as host:port, for example 127.0.0.1:7001`);
  return success({ host: match[1] ?? match[2]!, port });
}

/** Splits an address that needs no check, such as that of a socket. An IPv6 host may lack its brackets. */
export function splitAddress(address: string): HostAndPort {
  const colonAt = address.lastIndexOf(':');
  const host = address.slice(0, colonAt).replace(/^\[|\]$/g, '');
  return { host, port: Number(address.slice(colonAt + 1)) };
}

/** Formats a host and a port as an address. An IPv6 host is put in brackets. */
export function formatAddress({ host, port }: HostAndPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * True for `0.0.0.0` and `::` in any notation. A server that listens there accepts connections on every address of its
 * machine, but clients cannot connect to such an address.
 */
export function isWildcard(host: string): boolean {
  return /^(::ffff:)?[0:.]+$/i.test(host);
}

/** Whether a host name means the machine itself, so that other machines cannot reach it by this name. */
export function isLoopback(host: string): boolean {
  return (
    /^(::1|(::ffff:)?127(\.\d{1,3}){1,3})$/i.test(host) ||
    /(^|\.)(localhost[46]?(\.localdomain[46]?)?|ip6-(localhost|loopback))\.?$/i.test(host)
  );
}

/** Whether a public authority could certify a name: it has a dot, is no address, and has no end that is kept for private use. */
export function isInternetName(domain: string): boolean {
  return /\.(?!(\d+|localhost|local|internal|lan|home|corp|arpa|test|example|invalid)$)[^.]+$/.test(domain);
}

/** Returns an IP address as DNS servers write it; undefined if the text is none. */
export function canonicalAddress(text: string): string | undefined {
  const isIpv4 = /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/.test(text);
  if (isIpv4) return text;

  const halves = text.toLowerCase().split('::');
  const [head = [], tail = []] = halves.map((half) => (half === '' ? [] : half.split(':')));
  const missing = 8 - head.length - tail.length;
  const isValid = halves.length === 1 ? missing === 0 : halves.length === 2 && missing > 0;
  if (!isValid || ![...head, ...tail].every((group) => /^[\da-f]{1,4}$/.test(group))) return undefined;

  const groups = [...head, ...Array<string>(missing).fill('0'), ...tail].map((group) => group.replace(/^0+(?=.)/, ''));
  const full = `:${groups.join(':')}:`;
  const [longest] = (full.match(/(:0){2,}:/g) ?? []).sort((a, b) => b.length - a.length);

  return (longest === undefined ? full : full.replace(longest, '::')).replace(/^:(?!:)|(?<!:):$/g, '');
}

/** Private, shared, link-local and unique local networks. */
const privatePattern =
  /^(10\.|172\.(1[6-9]|2\d|3[01])\.|192\.168\.|169\.254\.|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|f[cd][\da-f]{2}:|fe[89ab][\da-f]:)/;

/** Returns an IP address in its canonical form; undefined if the text is none that visitors can reach. */
export function publicAddressOf(text: string): string | undefined {
  const address = canonicalAddress(text);
  const isPublic =
    address !== undefined && !isLoopback(address) && !isWildcard(address) && !privatePattern.test(address);

  return isPublic ? address : undefined;
}

/** Whether a host is a public IPv4 address, or a name that may have one. */
export function isReachedByIpv4(host: string): boolean {
  if (host.includes(':') || isLoopback(host)) return false;
  return canonicalAddress(host) === undefined || publicAddressOf(host) !== undefined;
}

/** Returns the wildcard whose certificate covers a host name. */
export function wildcardOf(name: string): string {
  return name.replace(/^[^.]*/, '*');
}
