import type { Ref } from '../component/index.ts';
import type { Address, Timeout, World } from '../world/index.ts';
import { joinRetryMaxMs, joinRetryMs, joinRoundsUntilTrouble, peersMax } from './limits.ts';
import type { PeerInfo } from './membership.ts';
import type { PeerTable } from './peerTable.ts';

export interface JoiningEffects {
  /** Asks the peer at that address to let this one join. */
  sendJoin(to: Address, self: PeerInfo): void;
  ref<E>(handler: (event: E) => void): Ref<E>;
  trouble(reason: string, isFinal: boolean): void;
}

/** Asks the contacts repeatedly until one accepts this peer or refuses it for good. It never creates a system. */
export class Joining {
  readonly #world: World;
  readonly #effects: JoiningEffects;
  readonly #contacts: readonly Address[];
  #rounds = 0;
  #retry: Timeout | undefined;
  #isDone = false;
  #lastReason = '';

  constructor(world: World, contacts: readonly Address[], effects: JoiningEffects) {
    this.#world = world;
    this.#contacts = contacts;
    this.#effects = effects;
  }

  ask(self: PeerInfo): void {
    if (this.#isDone) return;

    this.#rounds++;
    this.askOnce(self);

    const delay = Math.min(joinRetryMs * 2 ** (this.#rounds - 1), joinRetryMaxMs);
    this.#retry = this.#world.timer.after(
      delay,
      this.#effects.ref(() => this.ask(self)),
    );
    if (this.#rounds % joinRoundsUntilTrouble === 0) this.#effects.trouble(this.#describe(), false);
  }

  askOnce(self: PeerInfo): void {
    for (const contact of this.#contacts) this.#effects.sendJoin(contact, self);
  }

  refused(reason: string, isFinal: boolean): void {
    if (this.#isDone) return;
    this.#lastReason = reason;
    if (!isFinal) return;
    this.done();
    this.#effects.trouble(reason, true);
  }

  done(): void {
    this.#isDone = true;
    this.#retry?.cancel();
  }

  #describe(): string {
    const where = this.#contacts.join(', ');
    return this.#lastReason === ''
      ? `no peer of a system answers at ${where}. Start one there, or correct --join. If there is no system yet, start each of its first peers with the same --join, and with their number as --begin-with. Still trying`
      : `${this.#lastReason}. Still trying`;
  }
}

/** The message for a peer that starts again after it left the system. */
export function leftForGood(name: string): string {
  return `peer ${name} has left this system for good. To add it again, start it with an empty folder and --join`;
}

/** Why a peer cannot join, as a sentence. */
export interface Refusal {
  readonly reason: string;
  readonly isFinal: boolean;
}

/** The known peer that has the identity of this one and was alive a moment ago at another address. */
export function originalOf(table: PeerTable, info: PeerInfo): PeerInfo | undefined {
  const known = table.get(info.id);
  return known !== undefined && known.address !== info.address && isThere(table, known) ? known : undefined;
}

/**
 * Checks whether a peer may join. Returns the refusal if not. A name belongs to one peer, and an identity runs in one
 * place: a copied folder would break the promises of the original.
 */
export function admission(table: PeerTable, info: PeerInfo, theirSystemId: string): Refusal | undefined {
  if (table.get(info.id)?.status === 'left') {
    return { reason: leftForGood(info.name), isFinal: true };
  }

  const original = originalOf(table, info);
  if (original !== undefined) {
    return {
      reason:
        `this data folder is a copy, because the peer at ${original.address} runs with the same identity. ` +
        'Start this peer with an empty folder. If the peer has moved here, stop it at the old address',
      isFinal: false,
    };
  }

  if (!table.hasRoomFor(info)) {
    return {
      reason: `this system has ${peersMax} peers, which is the maximum. Remove one with selfman leave`,
      isFinal: false,
    };
  }

  // Two members can have got the same name during a partition. Both hold data, so both keep it.
  return theirSystemId === '' ? refusalOfNamesake(table, info) : undefined;
}

function refusalOfNamesake(table: PeerTable, info: PeerInfo): Refusal | undefined {
  const namesake = table.all().find((peer) => peer.name === info.name && peer.id !== info.id && isThere(table, peer));
  if (namesake === undefined) return undefined;
  // A peer that is only known from an earlier start has not reported in yet, and may be an earlier incarnation of this
  // one.
  const isSilent = (namesake.address === info.address || namesake.revision === 0) && namesake.id !== table.self.id;
  return {
    reason: isSilent
      ? `a peer named ${info.name} was alive at ${namesake.address} a moment ago. This one joins by itself when that one counts as dead`
      : `the system already has a peer named ${info.name}, at ${namesake.address}. Start this one with another --name and an empty folder`,
    isFinal: !isSilent,
  };
}

function isThere(table: PeerTable, peer: PeerInfo): boolean {
  return table.isPresent(peer) && !table.isDoubted(peer.generation);
}
