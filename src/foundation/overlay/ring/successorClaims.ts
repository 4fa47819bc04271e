import type { Key } from '../../base/index.ts';
import { type Contact, isBetween } from './contact.ts';
import { branchMax } from './limits.ts';

/** The predecessor last reported by a peer that has this one as successor, and the time of the report. */
interface Claim {
  readonly of: Contact;
  readonly predecessor: Key | undefined;
  readonly atMs: number;
}

/** The reports of all peers that have one peer, their root, as successor. */
export class SuccessorClaims {
  readonly #root: Contact;
  readonly #claims = new Map<Key, Claim>();

  constructor(root: Contact) {
    this.#root = root;
  }

  note(of: Contact, predecessor: Key | undefined, atMs: number): void {
    this.#claims.set(of.id, { of, predecessor, atMs });
    if (this.#claims.size > branchMax) this.#claims.delete(this.#claims.keys().next().value!);
  }

  forget(id: Key): void {
    this.#claims.delete(id);
  }

  has(id: Key): boolean {
    return this.#claims.has(id);
  }

  /** Removes peers from a branch that were not heard since this time. */
  prune(branch: Map<Key, Contact>, sinceMs: number): void {
    for (const id of branch.keys()) {
      if ((this.#claims.get(id)?.atMs ?? Number.NEGATIVE_INFINITY) < sinceMs) branch.delete(id);
    }
  }

  /** The next peer after one that was heard since this time, if it claims to hold keys of that peer. */
  contradicting(peer: Contact, sinceMs: number): Contact | undefined {
    let next: Claim | undefined;
    for (const claim of this.#claims.values()) {
      const { of, atMs } = claim;
      if (atMs < sinceMs || !isBetween(peer.id, of.id, this.#root.id)) continue;
      if (next === undefined || isBetween(peer.id, of.id, next.of.id)) next = claim;
    }
    if (next?.predecessor === undefined) return undefined;
    return isBetween(next.predecessor, peer.id, next.of.id) ? next.of : undefined;
  }
}
