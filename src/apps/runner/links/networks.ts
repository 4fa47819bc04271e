import { BlockList, isIP } from 'node:net';

const networkPattern = /^([^/%]+)(?:\/(\d{1,3}))?$/;

/** Whether a text is an IP address, or a network such as `203.0.113.0/24`. */
export function isNetwork(text: string): boolean {
  const [, address = '', bits = '0'] = networkPattern.exec(text) ?? [];
  return isIP(address) !== 0 && Number(bits) <= bitsOf(address);
}

/** Each of `networks` passes `isNetwork`. */
export function listOfNetworks(networks: readonly string[]): BlockList {
  const list = new BlockList();
  for (const network of networks) {
    const [, address = '', bits] = networkPattern.exec(network) ?? [];
    list.addSubnet(address, Number(bits ?? bitsOf(address)), familyOf(address));
  }

  return list;
}

function bitsOf(address: string): number {
  return isIP(address) === 4 ? 32 : 128;
}

export function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 4 ? 'ipv4' : 'ipv6';
}
