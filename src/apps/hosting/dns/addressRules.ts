import { isLoopback, splitAddress } from '../../../foundation/base/index.ts';
import { Durations } from '../durations.ts';
import type { Host } from '../instance.ts';
import { goneMs, notServingMs, rememberedAddressesMax, servingMs } from './limits.ts';
import {
  type AddressedPeer,
  type AddressSources,
  type AddressType,
  managedAddresses,
  typeOf,
} from './peerAddresses.ts';

/** A member of the system, as DNS sees it. */
export interface DnsPeer extends AddressedPeer {
  readonly isAlive: boolean;
  /** Missing unless it has reported. */
  readonly host: Pick<Host, 'ingress' | 'isLeaving' | 'publicAddresses' | 'trustsProxies'> | undefined;
  readonly isHanging: boolean;
}

/** An address of a peer, and why it should be in DNS or not. */
export interface PeerAddress {
  readonly peer: string;
  readonly address: string;
  readonly reason: string;
}

/** Any other address is left as it is. */
export interface AddressPlan {
  readonly serving: readonly PeerAddress[];
  readonly withdrawn: readonly PeerAddress[];
  /** By address: the peer that has or had it. Of several, one that serves. */
  readonly owners: Readonly<Record<string, string>>;
  /** The withdrawn addresses that no peer has any more. */
  readonly abandoned: readonly string[];
  /** The peers that serve, and whose public address is unknown. */
  readonly unknown: readonly string[];
}

export interface AddressInput extends AddressSources {
  readonly nowMs: number;
  readonly peers: readonly DnsPeer[];
}

/** Decides which addresses belong in DNS. A short absence or return changes nothing. */
export class AddressRules {
  readonly #durations = new Durations();

  plan({ nowMs, peers, ...sources }: AddressInput): AddressPlan {
    this.#durations.beginPass(nowMs, true);

    const managed = managedAddresses(peers, sources);
    const judged = peers.map((peer) => ({
      peer: peer.name,
      addresses: managed.get(peer.name)!,
      ...this.#judge(peer),
    }));
    const current = judged.flatMap(({ addresses, ...one }) => addresses.map((address) => ({ ...one, address })));

    // Several peers may run on one machine.
    const isKept = (address: string): boolean =>
      current.some((one) => one.address === address && one.verdict !== 'withdrawn');
    const remembered = Object.entries(sources.owners).filter(([address]) =>
      current.every((one) => one.address !== address),
    );
    const abandoned = remembered.slice(-rememberedAddressesMax).map(([address, peer]) => ({
      peer,
      address,
      reason: peers.some(({ name }) => name === peer) ? 'its address has changed' : 'it has left the system',
    }));
    const serving = distinct(current.filter(({ verdict }) => verdict === 'serving'));
    const withdrawn = current.filter(({ verdict, address }) => verdict === 'withdrawn' && !isKept(address));

    return {
      serving,
      withdrawn: distinct([...withdrawn, ...abandoned]),
      owners: Object.fromEntries([...abandoned, ...current, ...serving].map(({ address, peer }) => [address, peer])),
      abandoned: abandoned.map(({ address }) => address),
      unknown: judged.flatMap(({ peer, verdict, addresses }) =>
        verdict === 'serving' && addresses.length === 0 ? peer : [],
      ),
    };
  }

  #judge({ name, isAlive, host, isHanging }: DnsPeer): { verdict: 'serving' | 'withdrawn' | 'open'; reason: string } {
    const after = (ms: number, verdict: 'serving' | 'withdrawn', reason: string) =>
      ({ verdict: this.#durations.hasLasted(`${name} ${reason}`, true, ms) ? verdict : 'open', reason }) as const;

    if (!isAlive) return after(goneMs, 'withdrawn', 'it does not answer');
    if (host?.isLeaving) return after(0, 'withdrawn', 'it stops or is drained');
    if (isHanging) return after(goneMs, 'withdrawn', 'its ingress hangs');

    const isOpen = host !== undefined && host.ingress !== '' && !isLoopback(splitAddress(host.ingress).host);
    return isOpen
      ? after(servingMs, 'serving', 'it serves')
      : after(notServingMs, 'withdrawn', 'its ingress is not open');
  }
}

function distinct(all: readonly PeerAddress[]): readonly PeerAddress[] {
  return [...new Map(all.map(({ peer, address, reason }) => [address, { peer, address, reason }])).values()];
}

/** The change of the addresses of one type. */
export interface AddressChange {
  /** All that serve, also those that are there already. */
  readonly kept: readonly PeerAddress[];
  readonly added: readonly PeerAddress[];
  readonly removed: readonly PeerAddress[];
}

/**
 * DNS-1: only addresses of peers are removed. DNS-2: and only by an update that also sets one that serves, so none can
 * remove the last, however outdated it is. A name with an IPv4 address keeps one for ever, so it needs none of IPv6.
 * Returns undefined if nothing may change.
 */
export function changeOf(
  plan: AddressPlan,
  type: AddressType,
  present: readonly string[],
  hasIpv4 = false,
): AddressChange | undefined {
  const kept = plan.serving.filter(({ address }) => typeOf(address) === type);
  if (kept.length === 0 && !(type === 'AAAA' && hasIpv4)) return undefined;

  return {
    kept,
    added: kept.filter(({ address }) => !present.includes(address)),
    removed: plan.withdrawn.filter(({ address }) => present.includes(address)),
  };
}

/** Whether an address would leave DNS if its peer stopped serving. */
export function canLeave({ serving }: AddressPlan, address: string): boolean {
  return serving.some((other) => other.address !== address && ['A', typeOf(address)].includes(typeOf(other.address)));
}
