import { isIPv6 } from 'node:net';

const mappedPrefix = '::ffff:';
/** The first six groups of IPv6 addresses that stand for IPv4 clients: mapped ones, and those of NAT64. */
const ipv4Prefixes = ['0:0:0:0:0:ffff', '64:ff9b:0:0:0:0'];

/** Returns the name under which an address is limited: an IPv4 address, or the /64 prefix of an IPv6 address. */
export function clientNameOf(address: string): string {
  if (!address.includes(':')) return address;

  const rest = address.slice(mappedPrefix.length);
  if (address.startsWith(mappedPrefix) && rest.includes('.') && !rest.includes(':')) return rest;
  if (!isIPv6(address)) return address;

  const groups = groupsOf(address);
  const texts = groups.map((group) => group.toString(16));
  if (!ipv4Prefixes.includes(texts.slice(0, 6).join(':'))) return `${texts.slice(0, 4).join(':')}::/64`;

  const bytes = groups.slice(6).flatMap((group) => [group >> 8, group & 0xff]);
  return bytes.join('.');
}

function groupsOf(address: string): readonly number[] {
  const [before = [], after = []] = address.replace(/%.*/, '').split('::').map(groupsIn);
  const zeros = new Array<number>(8 - before.length - after.length).fill(0);
  return [...before, ...zeros, ...after];
}

function groupsIn(text: string): readonly number[] {
  if (text === '') return [];

  return text.split(':').flatMap((group) => {
    if (!group.includes('.')) return Number.parseInt(group, 16);

    const bytes = Buffer.from(group.split('.').map(Number));
    return [bytes.readUInt16BE(0), bytes.readUInt16BE(2)];
  });
}
