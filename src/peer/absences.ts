import { isPresent, type PeerId, type View } from '../foundation/membership/index.ts';

/** Since when other peers are dead or have left, by the clock of this peer. A restart of this peer resets it. */
export class Absences {
  readonly #sinceMs = new Map<PeerId, number>();

  update({ peers }: View, nowMs: number): void {
    const absent = new Set(peers.filter(({ status }) => !isPresent(status)).map(({ id }) => id));
    for (const id of this.#sinceMs.keys()) if (!absent.has(id)) this.#sinceMs.delete(id);
    for (const id of absent) if (!this.#sinceMs.has(id)) this.#sinceMs.set(id, nowMs);
  }

  /** Undefined while the peer is present. */
  sinceMs(peer: PeerId): number | undefined {
    return this.#sinceMs.get(peer);
  }
}
