import { canonicalAddress, isLoopback } from '../../../foundation/base/index.ts';
import { dnsAccessOf, dnsProviderForms } from '../index.ts';
import { dnsAddressesMax, dnsNamesMax } from './limits.ts';
import { listOf } from './listNotation.ts';
import { domainPattern, type Notation } from './notation.ts';

const nameLengthMax = 230;
const labelLengthMax = 63;

export const dnsProvider: Notation = {
  allowed: dnsProviderForms,
  parse: (text) => (dnsAccessOf(text) === undefined ? undefined : text),
  print: String,
  guess: () => undefined,
  masked: withoutKey,
};

function withoutKey(text: string): string {
  const [, scheme = '', server = ''] = /^(\w+:\/\/)?.*?(@[^@]*)?$/s.exec(text)!;
  return `${scheme}(hidden)${server}`;
}

export const dnsNames = listOf(
  `up to ${dnsNamesMax} domains, such as example.org, *.apps.example.org`,
  dnsNamesMax,
  (entry) => {
    const name = entry.toLowerCase().replace(/\.$/, '');
    const domain = name.replace(/^\*\./, '');
    const isShort = name.length <= nameLengthMax && domain.split('.').every(({ length }) => length <= labelLengthMax);

    return isShort && domain.includes('.') && domainPattern.test(domain) ? name : undefined;
  },
);

export const dnsAddresses = listOf(
  'peers with their public addresses, such as a=203.0.113.7, a=2001:db8::7',
  dnsAddressesMax,
  (entry) => {
    const [, peer, given = ''] = /^([\w.-]+)=(.+)$/.exec(entry) ?? [];
    const address = canonicalAddress(given);
    const isUsable = address !== undefined && !isLoopback(address) && !['0.0.0.0', '::'].includes(address);

    return isUsable ? `${peer}=${address}` : undefined;
  },
);
