import { canonicalAddress } from '../../../foundation/base/index.ts';
import { cloudflareProxies } from '../index.ts';
import { proxiesMax } from './limits.ts';
import { listOf } from './listNotation.ts';

export const proxies = listOf(
  `up to ${proxiesMax} networks, such as 203.0.113.0/24, or ${cloudflareProxies}`,
  proxiesMax,
  (entry) => (entry.toLowerCase() === cloudflareProxies ? cloudflareProxies : networkOf(entry)),
);

function networkOf(entry: string): string | undefined {
  const [, given = '', bits] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(entry) ?? [];
  const address = canonicalAddress(given);
  if (address === undefined || bits === undefined) return address;

  return Number(bits) <= (address.includes(':') ? 128 : 32) ? `${address}/${Number(bits)}` : undefined;
}
