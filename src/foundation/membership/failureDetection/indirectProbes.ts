import type { Ref } from '../../component/index.ts';
import type { Address, Timeout, World } from '../../world/index.ts';
import { nackMs, patienceMsMax } from '../limits.ts';
import type { OverlayMessage } from '../messages.ts';
import type { PeerTable } from '../peerTable.ts';

export interface FavourEffects {
  send(to: Address, message: OverlayMessage): void;
  ref<E>(handler: (event: E) => void): Ref<E>;
  next(): number;
}

interface Favour {
  readonly asker: Address;
  /** The sequence number in the asker's request. */
  readonly sequence: number;
  nack: Timeout | undefined;
}

/**
 * Probes on behalf of peers that got no answer themselves. A missing answer is reported too: it shows the asker that
 * the helper hears it.
 */
export class IndirectProbes {
  readonly #world: World;
  readonly #table: PeerTable;
  readonly #effects: FavourEffects;
  readonly #open = new Map<number, Favour>();

  constructor(world: World, table: PeerTable, effects: FavourEffects) {
    this.#world = world;
    this.#table = table;
    this.#effects = effects;
  }

  probe(asker: Address, sequence: number, generation: number): void {
    const target = this.#table.byGeneration(generation);
    if (target === undefined) return this.#effects.send(asker, { kind: 'vouch', sequence, isThere: false });

    const own = this.#effects.next();
    const favour: Favour = { asker, sequence, nack: undefined };
    const nack = (): void => this.#effects.send(asker, { kind: 'vouch', sequence, isThere: false });
    favour.nack = this.#world.timer.after(nackMs, this.#effects.ref(nack));
    this.#open.set(own, favour);

    const forget = this.#effects.ref(() => void this.#open.delete(own));
    this.#world.timer.after(patienceMsMax, forget);

    const from = this.#table.self.generation;
    this.#effects.send(target.address, { kind: 'ping', sequence: own, from, target: generation, isDoubted: false });
  }

  /** Returns true if the answer belongs to an indirect probe. The asker is then informed. */
  acknowledged(own: number): boolean {
    const favour = this.#open.get(own);
    if (favour === undefined) return false;
    favour.nack?.cancel();
    this.#open.delete(own);
    this.#effects.send(favour.asker, { kind: 'vouch', sequence: favour.sequence, isThere: true });
    return true;
  }
}
