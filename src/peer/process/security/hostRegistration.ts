import { levelFor } from '../../../foundation/base/index.ts';
import type { PeerInfo, View } from '../../../foundation/membership/index.ts';
import { dial } from '../../../foundation/network/index.ts';
import {
  type AppHost,
  isOnAnyMachine,
  machineAddresses,
  newPeerKey,
  type PeerKey,
  targetsOf,
} from '../../../foundation/security/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { announcementMsMax, appHostsMax, hostAddressesMax, levelMsMax } from '../core/limits.ts';
import type { Root } from '../core/root.ts';
import { poll } from '../core/timeLimit.ts';
import type { Clearance } from '../runtime/index.ts';
import type { PeerKeyCopy } from './peerKeyCopy.ts';

export interface HostRegistrationInit {
  /** The id of this peer. */
  readonly self: string;
  readonly peerAddress: string;
  readonly root: Pick<Root, 'state' | 'records'>;
  readonly key: PeerKey;
  readonly copy: PeerKeyCopy;
  /** The feature level of its folder. After a restart it is known sooner than that of the system. */
  readonly folderLevel: () => number;
}

/**
 * KEY-5: before this peer runs code of an application, the record names the addresses of its machine, and every peer
 * that the machine reaches demands the key. The first host makes the key.
 */
export class HostRegistration implements Clearance {
  isGiven: boolean;
  readonly #init: HostRegistrationInit;
  /** The address from which each other peer has seen this one come. It differs behind NAT. */
  readonly #seenAs = new Map<string, string>();
  /** The addresses from before the start. They count until the other peers have been dialled. */
  #earlier: readonly string[];
  /** The addresses of the interfaces, as last listed. */
  #listed: readonly string[] = [];
  #isWanted: boolean;
  #rounds = 0;
  #renewing: Promise<boolean> | undefined;

  constructor(init: HostRegistrationInit) {
    const entry = init.copy.record?.hosts.find(({ peer }) => peer === init.self);
    this.#init = init;
    this.#earlier = entry?.addresses ?? [];
    this.#isWanted = entry !== undefined;
    this.isGiven = isSame(entry, this.#entry());
  }

  /** Whether this peer runs applications, or is about to. */
  get isWanted(): boolean {
    return this.#isWanted;
  }

  /** Also updates the addresses when it is repeated. Callers share a round. */
  request(): Promise<boolean> {
    this.#isWanted = true;
    this.#renewing ??= this.#renew().then((isDone) => {
      this.#renewing = undefined;
      this.isGiven ||= isDone;
      return this.isGiven;
    });

    return this.#renewing;
  }

  async #renew(): Promise<boolean> {
    // Older peers would be locked out. A later round makes the key.
    if (this.#init.key.value === undefined && !(await poll(() => this.#hasLevel(), levelMsMax))) return true;

    const { view } = await this.#init.root.state();
    const entry = this.#entry();
    if (view === undefined || !(await this.#record(entry, view))) return false;

    // A busy peer may need longer to read the record. Another program at the address of a peer never answers.
    await poll(async () => (await this.#announce()) || this.isGiven || undefined, announcementMsMax);
    return isSame(entry, this.#entry()) || this.#record(this.#entry(), view);
  }

  /** Returns undefined while the level is about to be raised, as in a new system. */
  async #hasLevel(): Promise<boolean | undefined> {
    const { view, versions } = await this.#init.root.state();
    if (Math.max(versions.level, this.#init.folderLevel()) >= levelFor.peerKey) return true;

    const hasOlderPeer = view?.peers.some((peer) => isRunning(peer) && versions.of(peer).level < levelFor.peerKey);
    return hasOlderPeer ? false : undefined;
  }

  #entry(): AppHost {
    const { self, peerAddress, copy } = this.#init;
    this.#listed = machineAddresses() ?? this.#listed;

    const all = new Set([...this.#seenAs.values(), ...this.#listed, ...this.#earlier]);
    const addresses = [...all].filter((address) => !isOnAnyMachine(address)).slice(0, hostAddressesMax);

    return { peer: self, peerAddress, folder: copy.folder, addresses: addresses.sort() };
  }

  /** Returns false if the store is unreachable. */
  async #record(entry: AppHost, view: View): Promise<boolean> {
    const { root, key, copy } = this.#init;

    const written = await root.records.transact(async (tx) => {
      const before = await tx.get(systemRecords.peerKey);
      if (before?.hosts.some((host) => isSame(host, entry))) return before;

      const after = {
        key: before?.key ?? key.value ?? newPeerKey(),
        hosts: withHost((before ?? copy.record)?.hosts ?? [], entry, view),
      };
      tx.put(systemRecords.peerKey, after);
      return after;
    });

    if (written.ok) copy.update(written.value);
    return written.ok;
  }

  /**
   * Proves the key to new peers, which makes them read it. One known peer is dialled again, for a changed NAT address.
   * Returns false if a peer accepts connections, but has not answered.
   */
  async #announce(): Promise<boolean> {
    const peers = (await this.#init.root.state()).view?.peers ?? [];
    const others = peers.filter((peer) => isRunning(peer) && peer.id !== this.#init.self);
    for (const id of this.#seenAs.keys()) if (!peers.some((peer) => peer.id === id)) this.#seenAs.delete(id);

    const repeated = others[this.#rounds++ % others.length];
    const due = others.filter((peer) => peer === repeated || !this.#seenAs.has(peer.id));
    const outcomes = await Promise.allSettled(due.map((peer) => this.#proveTo(peer)));

    if (others.every(({ id }) => this.#seenAs.has(id))) this.#earlier = [];
    return outcomes.every(({ status }) => status === 'fulfilled');
  }

  /** Rejects if the proof fails. A peer that cannot be dialled is no failure: applications cannot reach it either. */
  async #proveTo({ id, address }: PeerInfo): Promise<void> {
    const socket = await dial(address).catch(() => undefined);
    if (socket === undefined) return;

    this.#seenAs.set(id, await this.#init.key.prove(socket, targetsOf(address, socket)));
    socket.destroy();
  }
}

export function isRunning({ status }: PeerInfo): boolean {
  return status !== 'dead' && status !== 'left';
}

function isSame(a: AppHost | undefined, b: AppHost): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** Adds or replaces an entry. A full list loses the oldest entry of a peer that does not run. */
function withHost(hosts: readonly AppHost[], entry: AppHost, { peers }: View): readonly AppHost[] {
  const others = hosts.filter(({ peer }) => peer !== entry.peer);
  const isStopped = (host: AppHost): boolean => !peers.some((peer) => peer.id === host.peer && isRunning(peer));
  const dropped = others.length >= appHostsMax ? others.find(isStopped) : undefined;

  return [...others.filter((host) => host !== dropped), entry];
}
