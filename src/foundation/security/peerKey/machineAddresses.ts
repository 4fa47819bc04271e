import { networkInterfaces } from 'node:os';
import { attempt, isLoopback } from '../../base/index.ts';

/** Returns an IP address without its zone, and an IPv4 address without the prefix that an IPv6 socket gives it. */
export function plainAddress(address: string): string {
  return address.replace(/%.*/, '').replace(/^::ffff:(?=\d+\.)/, '');
}

/** Whether an address does not tell machines apart: each has loopback and link-local addresses. */
export function isOnAnyMachine(address: string): boolean {
  return isLoopback(address) || /^fe[89ab].:/.test(address);
}

/** Returns the IP addresses of the interfaces of this machine; undefined if they cannot be listed, as without a free descriptor. */
export function machineAddresses(): readonly string[] | undefined {
  const interfaces = attempt(networkInterfaces);
  return interfaces && Object.values(interfaces).flatMap((all = []) => all.map(({ address }) => address));
}
