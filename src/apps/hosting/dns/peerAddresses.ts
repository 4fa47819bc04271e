import { publicAddressOf, splitAddress } from '../../../foundation/base/index.ts';
import type { ReportedAddresses } from '../instance.ts';

export type AddressType = 'A' | 'AAAA';

export interface AddressedPeer {
  readonly name: string;
  /** The address at which other peers reach it, as `host:port`. */
  readonly address: string;
  /** Missing unless it has reported. */
  readonly host: { readonly publicAddresses?: ReportedAddresses | undefined } | undefined;
}

export interface AddressSources {
  /** The entries of `dns.addresses`. */
  readonly given: readonly string[];
  /** By address: its peer in the last plan, whichever manager made that. */
  readonly owners: Readonly<Record<string, string>>;
  /** The addresses that the last comparison found in the records, before its changes. */
  readonly seen: ReadonlySet<string>;
}

/** The addresses of one peer and one type. */
interface Family {
  readonly type: AddressType;
  /** These belong in DNS whatever the records have. */
  readonly configured: readonly string[];
  /** These belong there only if the records show that visitors use them. */
  readonly candidates: readonly string[];
  /** The operator has named all addresses of this type. */
  readonly isNamed: boolean;
}

const addressTypes: readonly AddressType[] = ['A', 'AAAA'];

export function typeOf(address: string): AddressType {
  return address.includes(':') ? 'AAAA' : 'A';
}

/** Returns the public addresses of a peer without regard to DNS, those of IPv4 first. */
export function configuredAddresses(peer: AddressedPeer, given: readonly string[]): readonly string[] {
  return familiesOf(peer, given).flatMap(({ configured, candidates }) =>
    configured.length > 0 ? configured : candidates.slice(0, 1),
  );
}

/** Returns the addresses that DNS manages, by the name of their peer. */
export function managedAddresses(
  peers: readonly AddressedPeer[],
  { given, owners, seen }: AddressSources,
): ReadonlyMap<string, readonly string[]> {
  const known = peers.map((peer) => {
    const families = familiesOf(peer, given);
    const owned = Object.keys(owners).filter((address) => owners[address] === peer.name);
    return { peer, families, owned, all: families.flatMap((one) => [...one.configured, ...one.candidates]) };
  });
  const published = [...Object.keys(owners), ...known.flatMap(({ all }) => all)].filter((one) => seen.has(one));
  const publishedTypes = new Set(published.map(typeOf));

  const entries = known.map(({ peer, families, owned, all }) => {
    const isNew = all.every((address) => !seen.has(address));

    const addresses = families.flatMap(({ type, configured, candidates, isNamed }) => {
      const former = owned.filter((address) => typeOf(address) === type);
      if (isNamed) return configured;
      // The report of a dead peer is gone, and its addresses must still leave after the usual delay.
      if (peer.host === undefined) return [...configured, ...former];

      const inUse = [...configured, ...candidates.filter((one) => Object.hasOwn(owners, one) || seen.has(one))];
      const mayEnter = publishedTypes.has(type) && (isNew || former.length > 0);
      return inUse.length === 0 && mayEnter ? candidates.slice(0, 1) : inUse;
    });

    return [peer.name, [...new Set(addresses)]] as const;
  });

  return new Map(entries);
}

/** For each type the policy comes first, then the option of the peer, then its advertised address. */
function familiesOf({ name, address, host }: AddressedPeer, given: readonly string[]): readonly Family[] {
  const inPolicy = given.flatMap((entry) => (entry.startsWith(`${name}=`) ? entry.slice(name.length + 1) : []));
  const { given: inOption = [], onInterfaces = [] } = host?.publicAddresses ?? {};
  const advertised = [publicAddressOf(splitAddress(address).host) ?? []].flat();

  return addressTypes.map((type) => {
    const ofType = (addresses: readonly string[]) => addresses.filter((one) => typeOf(one) === type);
    const named = ofType(inPolicy).length > 0 ? ofType(inPolicy) : ofType(inOption);
    if (named.length > 0) return { type, configured: named, candidates: [], isNamed: true };

    // A policy with only IPv4 addresses has always kept the IPv6 addresses of peers out of DNS.
    const configured = type === 'AAAA' && inPolicy.length > 0 ? [] : ofType(advertised);
    return { type, configured, candidates: ofType(onInterfaces), isNamed: false };
  });
}
