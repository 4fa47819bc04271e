import { isIPv4 } from 'node:net';

/** The 4 or 16 bytes of an IP address in any notation, without a zone. */
export function addressBytes(address: string): Uint8Array {
  if (isIPv4(address)) return Uint8Array.from(address.split('.').map(Number));
  // URL converts an embedded IPv4 address to two groups.
  const groups = new URL(`http://[${address.replace(/%.*/, '')}]`).hostname.slice(1, -1);
  const [before = '', after = ''] = groups.split('::').map((half) => half.split(':').map(padded).join(''));
  return Buffer.from(before + after.padStart(32 - before.length, '0'), 'hex');
}

function padded(group: string): string {
  return group.padStart(4, '0');
}
