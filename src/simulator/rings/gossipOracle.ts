import type { AverageView } from '../../foundation/overlay/gossip/index.ts';
import { estimateErrorMax } from '../limits.ts';
import type { Gossiper, RingPeers } from './ringPeers.ts';

/** Index of the load among the means that a peer holds. All means are handled alike, so checking one sum is enough. */
const loadAt = 1;

/** A request of a peer to average with another one, answered or not. */
interface Exchange {
  readonly nonce: number;
  readonly offered: number;
  /** The peer that answered, and what its answer adds to the mass of the asking peer. Undefined before the answer. */
  taken: { readonly by: Gossiper; readonly due: number } | undefined;
}

/** The result of the last check of a peer. */
interface Observation {
  epoch: number;
  held: number | undefined;
  open: Exchange | undefined;
  /** The last nonces that it answered, by the address of the asking peer. */
  readonly answered: Map<string, number>;
}

/**
 * Checks that averaging loses no mass (GOS-1). The mass that all peers hold in an epoch, and that is in flight between
 * two of them, must equal the mass that they began with. Not counted is the mass of peers that end, begin the next
 * epoch, or are out of reach for all tries.
 */
export class GossipOracle {
  readonly violations: string[] = [];
  readonly #subject: RingPeers;
  readonly #observations = new Map<Gossiper, Observation>();
  /** The mass that an epoch must have. */
  readonly #sums = new Map<number, number>();
  /** Requests that were given up before a peer answered. They may still be answered. */
  readonly #forsaken = new Map<string, number>();

  constructor(subject: RingPeers) {
    this.#subject = subject;
    subject.ears.averaged = (one, by) => this.#see(one, by);
  }

  /** Called when the mass of a peer may have changed, or the peer ended. */
  #see(one: Gossiper, by: 'message' | 'cycle' | 'end'): void {
    const observation = this.#observations.get(one) ?? {
      epoch: 0,
      held: undefined,
      open: undefined,
      answered: new Map(),
    };
    const { epoch } = observation;
    if (by === 'end') this.#part(one, observation);
    else this.#follow(one, observation, by === 'message');
    this.#check(epoch);
    if (observation.epoch !== epoch) this.#check(observation.epoch);
  }

  /** Peers that have no correct estimate of the number of peers and the load, from an epoch after the given one. */
  missing(sinceEpoch: number): string[] {
    const { gossipers } = this.#subject;
    const load = gossipers.reduce((sum, one) => sum + one.load, 0) / gossipers.length;
    return gossipers.flatMap(({ host, estimate }) => {
      if (estimate === undefined || estimate.epoch <= sinceEpoch) return [`${host.name} has no estimate yet`];
      const { peers, load: seen } = estimate;
      const isRight = isNear(peers, gossipers.length) && isNear(seen.mean, load);
      const found = `${peers.toFixed(2)} peers with a mean load of ${seen.mean.toFixed(1)}`;
      return isRight ? [] : [`${host.name} estimates ${found}, not ${gossipers.length} with ${load.toFixed(1)}`];
    });
  }

  /** The latest epoch of any peer. */
  get epoch(): number {
    return Math.max(0, ...this.#subject.gossipers.map(({ view }) => view.epoch));
  }

  #follow(one: Gossiper, observation: Observation, isHearing: boolean): void {
    const { view } = one;
    this.#observations.set(one, observation);
    if (view.epoch !== observation.epoch || (observation.held === undefined && view.mass !== undefined))
      this.#enter(one, observation);
    else if (observation.open !== undefined && observation.open.nonce !== view.question?.message.nonce)
      this.#close(one, observation, isHearing);

    observation.held = heldBy(view);
    const { question } = view;
    if (question !== undefined && observation.open === undefined) {
      const offered = question.message.mass.means[loadAt]!;
      observation.open = { nonce: question.message.nonce, offered, taken: undefined };
    }

    for (const [asker, answer] of view.answers) {
      if (observation.answered.get(asker) === answer.nonce) continue;
      observation.answered.set(asker, answer.nonce);
      if (answer.kind === 'averaged') this.#take(one, asker, answer.nonce, answer.mass.means[loadAt]!);
    }
  }

  /** The peer begins an epoch. Its mass of the previous one does not count any more. */
  #enter(one: Gossiper, observation: Observation): void {
    this.#part(one, observation);
    this.#observations.set(one, observation);
    observation.epoch = one.view.epoch;
    observation.answered.clear();
    if (one.view.mass !== undefined) this.#add(observation.epoch, one.view.input!.means[loadAt]!);
  }

  #part(one: Gossiper, observation: Observation): void {
    if (observation.open !== undefined) this.#giveUp(one, observation, observation.open);
    this.#add(observation.epoch, -(observation.held ?? 0));
    observation.held = undefined;
    this.#observations.delete(one);
  }

  /** A request is over: it was answered or refused, or all tries failed. */
  #close(one: Gossiper, observation: Observation, isHearing: boolean): void {
    const { taken } = observation.open!;
    // The peer that answered is dead, and the one at its address now knows nothing about it.
    const isRefused =
      taken !== undefined && heldBy(one.view) === observation.held && !this.#subject.isGossiping(taken.by);
    if (!isHearing || isRefused) this.#giveUp(one, observation, observation.open!);
    observation.open = undefined;
  }

  #giveUp({ host }: Gossiper, observation: Observation, { nonce, offered, taken }: Exchange): void {
    if (taken === undefined) this.#forsaken.set(nameOf(host.address, observation.epoch, nonce), offered);
    else this.#add(observation.epoch, -taken.due);
    observation.open = undefined;
  }

  /**
   * A peer averaged with the offered mass. It holds the mean now, and the other half of the difference is in flight.
   */
  #take(by: Gossiper, asker: string, nonce: number, held: number): void {
    const { epoch } = by.view;
    for (const [{ host }, { epoch: own, open }] of this.#observations) {
      if (host.address !== asker || own !== epoch || open?.nonce !== nonce) continue;
      open.taken ??= { by, due: (held - open.offered) / 2 };
      return;
    }

    const name = nameOf(asker, epoch, nonce);
    const offered = this.#forsaken.get(name);
    if (offered !== undefined) this.#add(epoch, (offered - held) / 2);
    this.#forsaken.delete(name);
  }

  #add(epoch: number, mass: number): void {
    this.#sums.set(epoch, (this.#sums.get(epoch) ?? 0) + mass);
  }

  #check(epoch: number): void {
    const expected = this.#sums.get(epoch) ?? 0;
    let sum = 0;
    for (const observation of this.#observations.values()) {
      if (observation.epoch === epoch) sum += (observation.held ?? 0) + (observation.open?.taken?.due ?? 0);
    }

    if (Math.abs(sum - expected) <= 1e-6 * (1 + Math.abs(expected))) return;

    const { nowMs } = this.#subject.universe;
    this.violations.push(
      `at ${nowMs.toFixed(1)} GOS-1: the load of epoch ${epoch} adds up to ${sum}, not to ${expected}`,
    );
  }
}

function heldBy({ mass }: AverageView): number | undefined {
  return mass?.means[loadAt];
}

function nameOf(address: string, epoch: number, nonce: number): string {
  return `${address} ${epoch} ${nonce}`;
}

function isNear(found: number, truth: number): boolean {
  return Math.abs(found - truth) <= estimateErrorMax * truth;
}
