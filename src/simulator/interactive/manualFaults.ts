import { unreachable } from '../../foundation/base/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import type { FaultTarget } from '../faults/nemesis.ts';

/** A user's action on the peers and links of any interactive run. Peers are given by their names. */
export type ManualFault =
  | { readonly kind: 'crash' | 'start' | 'leave'; readonly peer: string }
  | { readonly kind: 'stall'; readonly peer: string; readonly lastsMs: number }
  /** Cuts all links between one peer and the others, in both directions. */
  | { readonly kind: 'cut'; readonly peer: string; readonly from: readonly string[] }
  /** All links work again. */
  | { readonly kind: 'heal' };

/** Performs manual faults in a run, and remembers which links are cut. */
export class ManualFaults {
  readonly #faultTarget: FaultTarget;
  readonly #stayersLeast: string;
  readonly #cuts = new Map<string, Set<string>>();

  /** `stayersLeast` is the number of peers that must stay when one leaves, as written in messages: `Three peers`. */
  constructor(faultTarget: FaultTarget, stayersLeast: string) {
    this.#faultTarget = faultTarget;
    this.#stayersLeast = stayersLeast;
  }

  /** The peers that a peer is cut off from. */
  cutFrom(name: string): readonly string[] {
    return [...(this.#cuts.get(name) ?? [])];
  }

  /** Performs the fault now. Returns a sentence if that is impossible. */
  perform(manualFault: ManualFault): string | undefined {
    const { universe } = this.#faultTarget;
    if (manualFault.kind === 'heal') return this.#heal();

    const { kind, peer } = manualFault;
    const host = universe.hosts.get(peer);
    if (host === undefined) return `There is no peer ${peer}.`;

    // A peer that is down can be cut off too. Otherwise its return would connect both sides of a partition.
    if (kind !== 'cut' && host.isRunning === (kind === 'start'))
      return `${peer} ${host.isRunning ? 'runs' : 'is down'} already.`;

    universe.note('nemesis', 'fault', () => `${kind} peer=${peer}`);
    switch (manualFault.kind) {
      case 'crash':
        this.#faultTarget.crash(host);
        return undefined;
      case 'start':
        this.#faultTarget.start(host);
        return host.isRunning ? undefined : `${peer} has left for good.`;
      case 'leave':
        return this.#faultTarget.leave(host) ? undefined : `${this.#stayersLeast} or more must stay.`;
      case 'stall':
        host.stall(manualFault.lastsMs);
        return undefined;
      case 'cut':
        return this.#cut(host, manualFault.from);
      default:
        return unreachable(manualFault);
    }
  }

  #cut(host: SimulatedHost, from: readonly string[]): string | undefined {
    const { universe } = this.#faultTarget;
    for (const name of from) {
      const other = universe.hosts.get(name);
      if (other === undefined || other === host) return `${host.name} cannot be cut off from ${name}.`;
      universe.network.cut(host, other);
      this.#cutsOf(host.name).add(name);
      this.#cutsOf(name).add(host.name);
    }
    return undefined;
  }

  #cutsOf(name: string): Set<string> {
    let cuts = this.#cuts.get(name);
    if (cuts === undefined) {
      cuts = new Set();
      this.#cuts.set(name, cuts);
    }
    return cuts;
  }

  #heal(): undefined {
    this.#faultTarget.universe.network.heal();
    this.#cuts.clear();
  }
}
