import type { PeerId } from '../../foundation/membership/index.ts';
import type { Address } from '../../foundation/world/index.ts';
import type { ActionOf } from './action.ts';
import { consentMsMax, loadChangeShare } from './limits.ts';
import { relevant } from './loadHistory.ts';
import type { AutopilotMessage } from './messages.ts';
import type { Snapshot } from './snapshot.ts';

interface Pending {
  readonly done: (isAgreed: boolean) => void;
}

/** The interface by which the consent protocol reaches its peer. */
export interface ConsentHost {
  send(to: Address, message: AutopilotMessage): void;
  after(delayMs: number, run: () => void): void;
  addressOf(peer: PeerId): Address | undefined;
}

/**
 * Two peers agree on each move of load: the one that takes something over knows best how loaded it is. It agrees to one
 * at a time, so a newcomer is not flooded by all others at once.
 */
export class Consent {
  readonly #host: ConsentHost;
  readonly #open = new Map<number, Pending>();
  #token = 0;
  /** This peer accepts no other transfer before this time. */
  #takingUntilMs = 0;

  constructor(host: ConsentHost) {
    this.#host = host;
  }

  /** Asks the peer that takes over. `load`: the present cost of the cell on this peer. */
  ask(action: ActionOf<'lead' | 'move'>, load: number, known: number, done: (isAgreed: boolean) => void): void {
    const to = this.#host.addressOf(action.to);
    if (to === undefined) return done(false);
    const token = ++this.#token;
    this.#open.set(token, { done });
    this.#host.send(to, { kind: 'ask', token, what: action.kind, cell: action.cell, load, known });
    this.#host.after(consentMsMax, () => this.#end(token, false));
  }

  onAnswer({ token, reason }: AutopilotMessage & { readonly kind: 'answer' }): void {
    this.#end(token, reason === '');
  }

  /** Answers a peer that wants to hand over something. True if this peer agreed. */
  onAsk(
    from: Address,
    { token, known }: AutopilotMessage & { readonly kind: 'ask' },
    snapshot: Snapshot | undefined,
  ): boolean {
    const reason = this.#reasonAgainst(known, snapshot);
    this.#host.send(from, { kind: 'answer', token, reason });
    if (reason !== '') return false;
    this.#takingUntilMs = snapshot!.nowMs + takingMs;
    return true;
  }

  #reasonAgainst(known: number, snapshot: Snapshot | undefined): string {
    if (snapshot === undefined) return 'unknownLoad';
    if (snapshot.nowMs < this.#takingUntilMs || !snapshot.self.isAlive) return 'busy';
    const own = relevant(snapshot.own);
    return own - known > Math.max(leastChange, loadChangeShare * known) ? 'balanced' : '';
  }

  #end(token: number, isAgreed: boolean): void {
    const pending = this.#open.get(token);
    this.#open.delete(token);
    pending?.done(isAgreed);
  }
}

/** After a peer has agreed, its load and the number of its copies must become known before others ask. */
const takingMs = 15_000;
/** Changes below this share of a core do not matter. */
const leastChange = 0.05;
