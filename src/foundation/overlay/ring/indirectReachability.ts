import type { Key } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import { type Contact, isBetween } from './contact.ts';
import { adriftCheckRounds, vouchersMax, vouchesMax, vouchMs } from './limits.ts';
import type { RingMessage } from './messages.ts';
import type { RelaxedRing } from './relaxedRing.ts';

/** The interface to the peer that uses it. */
export interface IndirectReachabilityEffects {
  readonly send: (to: Address, message: RingMessage) => void;
  /** In [0, 1). */
  readonly fraction: () => number;
  readonly nowMs: () => number;
  /** Peers that can be asked. */
  readonly others: () => readonly Contact[];
}

/**
 * If two neighbours cannot reach each other, other peers confirm to each that the other is alive. A peer whose
 * predecessor is silent asks a few others whether they hear it. As long as one of them does, the predecessor keeps its
 * keys (RING-3).
 */
export class IndirectReachability {
  readonly #ring: RelaxedRing;
  readonly #effects: IndirectReachabilityEffects;
  /** The peer that asked for a confirmation, by the peer that was pinged. */
  readonly #askers = new Map<Key, { readonly asker: Contact; readonly sinceMs: number }>();

  constructor(ring: RelaxedRing, effects: IndirectReachabilityEffects) {
    this.#ring = ring;
    this.#effects = effects;
  }

  /** One round: asks a silent predecessor to follow this peer again, and other peers whether they hear it. */
  round(): void {
    const { silentPredecessor: silent, unreachableSuccessor: beyondReach } = this.#ring;
    if (beyondReach !== undefined && this.#effects.fraction() * adriftCheckRounds < 1) {
      this.#ask(beyondReach, this.#self);
      // Perhaps no other peer knows both: the successor may be unable to reach that one too.
      this.#ask(this.#self, beyondReach);
    }

    if (silent === undefined) return;

    this.#effects.send(silent.address, { kind: 'hint', nearer: this.#self });
    this.#ask(silent, this.#self);
  }

  /**
   * A peer belongs next to this one but does not contact it. If it is alive, it and its neighbours are told about each
   * other.
   */
  reportUnreachable(whom: Contact): void {
    const { predecessor, successor } = this.#ring.neighbours;
    if (predecessor === undefined || successor === undefined) return;

    if (isBetween(predecessor.id, whom.id, this.#self.id)) this.#ask(whom, this.#self);
    if (!isBetween(this.#self.id, whom.id, successor.id)) return;

    this.#ask(this.#self, whom);
    this.#ask(whom, this.#self);
    this.#ask(whom, successor);
  }

  /** Asks a few peers to tell `asker` whether they hear `whom`. */
  #ask(whom: Contact, asker: Contact): void {
    const others = this.#effects.others().filter(({ id }) => id !== whom.id && id !== asker.id);
    for (let i = 0; i < vouchersMax && others.length > 0; i++) {
      const [other] = others.splice(Math.floor(this.#effects.fraction() * others.length), 1);
      this.#effects.send(other!.address, { kind: 'vouchFor', whom, asker });
    }
  }

  /** Handles a message about indirect reachability. Returns false for all others. */
  receive(message: RingMessage): boolean {
    switch (message.kind) {
      case 'vouchFor':
        this.#vouchFor(message.whom, message.asker);
        return true;
      case 'vouched':
        this.#ring.vouch(message);
        return true;
      case 'pong':
        this.#tell(message.self, message.beside);
        return true;
      default:
        return false;
    }
  }

  get #self(): Contact {
    return this.#ring.neighbours.self;
  }

  #vouchFor(whom: Contact, asker: Contact): void {
    if (whom.id === this.#self.id) {
      return this.#effects.send(asker.address, {
        kind: 'vouched',
        whom,
        beside: this.#ring.neighbours.beside,
        hops: 0,
      });
    }

    this.#askers.delete(whom.id);
    this.#askers.set(whom.id, { asker, sinceMs: this.#effects.nowMs() });
    if (this.#askers.size > vouchesMax) this.#askers.delete(this.#askers.keys().next().value!);
    this.#effects.send(whom.address, { kind: 'ping', self: this.#self });
  }

  #tell(whom: Contact, beside: readonly Contact[]): void {
    const waiting = this.#askers.get(whom.id);
    if (waiting === undefined) return;
    this.#askers.delete(whom.id);
    // After a stall a peer may read old answers, whose senders may be gone by now.
    if (this.#effects.nowMs() - waiting.sinceMs > vouchMs) return;
    this.#effects.send(waiting.asker.address, { kind: 'vouched', whom, beside, hops: 0 });
  }
}
