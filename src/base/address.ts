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
