import type { Random } from '../../foundation/base/index.ts';
import { parseTraceLine, type SimulatedHost, type TraceLine } from '../../foundation/world/simulated/index.ts';
import { Nemesis } from '../faults/nemesis.ts';
import { ringContactsMax, ringJoinMs, settleMs, watchedViolationsMax } from '../limits.ts';
import { networkOf, type RingLinks } from '../rings/ringLinks.ts';
import { RingOracle } from '../rings/ringOracle.ts';
import { plainOutfit } from '../rings/ringPeerOptions.ts';
import { RingPeers, type RunningPeer } from '../rings/ringPeers.ts';
import { harmless } from '../rings/ringRun.ts';
import { type RingScene, RingScenes } from '../rings/ringScene.ts';
import { RingTrace } from '../rings/ringTrace.ts';
import { scenarios } from '../scenario.ts';
import type { InteractiveRun } from './interactiveRun.ts';
import { type ManualFault, ManualFaults } from './manualFaults.ts';

/** A user's action on an interactive run of rings. Peers are given by their names. */
export type RingIntervention =
  | ManualFault
  /** A new peer joins the ring of another one. Default: of any. */
  | { readonly kind: 'join'; readonly beside?: string }
  /** Tells a peer about another one that may be in another ring. If it is, the two rings merge. */
  | { readonly kind: 'introduce'; readonly peer: string; readonly to: string }
  /** Random faults stop, and their effects are repaired. */
  | { readonly kind: 'quieten' };

/** Whether faults come only from the user, or also at random, as in the scenario `rings`. */
export const ringFaults = ['mine', 'chance'] as const;

export interface InteractiveRingsOptions {
  readonly seed: number;
  readonly peers: number;
  /** Number of rings at the beginning. */
  readonly rings: number;
  readonly links: RingLinks;
  readonly faults: (typeof ringFaults)[number];
}

/**
 * Rings of peers that a user watches while they form, break and merge. The oracle of the scenario `rings` checks them
 * after every event. Only the user introduces peers of different rings to each other. The same options and the same
 * interventions at the same moments give the same run.
 */
export class InteractiveRings implements InteractiveRun<RingScene, RingIntervention> {
  readonly #subject: RingPeers;
  readonly #oracle: RingOracle;
  readonly #chronicle: RingTrace;
  readonly #manualFaults: ManualFaults;
  readonly #nemesis: Nemesis;
  readonly #scenes: RingScenes;
  readonly #random: Random;
  /** The initial ring of each peer, by its name. */
  readonly #births = new Map<string, number>();
  /** Whether only peers have failed so far, in one ring in which all peers can communicate. */
  #isClean: boolean;
  /** Whether nothing but joins has happened so far, in one ring. */
  #isGrowing: boolean;

  constructor({ seed, peers, rings, links, faults }: InteractiveRingsOptions) {
    const shape = { rings, network: networkOf(links, seed), ringPeerOptions: plainOutfit };
    this.#subject = new RingPeers({ seed, shape, trace: {} });
    this.#isClean = rings === 1 && links === 'all';
    this.#isGrowing = rings === 1;

    const isGrowing = (): boolean => this.#isGrowing && this.#subject.movesOn === 0;
    this.#oracle = new RingOracle(this.#subject, () => this.#isClean, isGrowing);
    this.#chronicle = new RingTrace(this.#subject);
    this.#manualFaults = new ManualFaults(this.#subject, 'Two peers');
    this.#scenes = new RingScenes(this.#subject);

    const { universe } = this.#subject;
    this.#random = universe.random.fork();
    for (let i = 0; i < rings; i++) this.#births.set(this.#subject.found().name, i);
    for (let i = rings; i < peers; i++)
      universe.after(this.#random.fraction() * ringJoinMs, () => this.#bear(i % rings));

    this.#nemesis = new Nemesis(this.#subject, this.#random.fork(), scenarioOfRings.nemesis, ({ fault }) => {
      if (!harmless.has(fault.kind)) this.#isClean = false;
      if (fault.kind !== 'join') this.#isGrowing = false;
    });

    if (faults === 'chance') universe.after(ringJoinMs + settleMs, () => this.#nemesis.start());
  }

  get nowMs(): number {
    return this.#subject.universe.nowMs;
  }

  advanceTo(ms: number): void {
    this.#subject.universe.run(ms, () => this.#watch());
  }

  step(): void {
    this.#subject.universe.step();
    this.#watch();
  }

  takeLines(): readonly TraceLine[] {
    return this.#subject.universe.trace.take().map((line) => parseTraceLine(line)!);
  }

  perform(intervention: RingIntervention): string | undefined {
    if (intervention.kind === 'introduce') return this.#introduce(intervention.peer, intervention.to);
    if (intervention.kind === 'join') return this.#join(intervention.beside);
    if (intervention.kind === 'quieten') return this.#quieten();

    this.#isGrowing = false;
    if (intervention.kind === 'cut' || intervention.kind === 'stall') this.#isClean = false;

    const refusal = this.#manualFaults.perform(intervention);
    this.#watch();
    return refusal;
  }

  snapshot(): RingScene {
    return this.#scenes.snapshot(this.#oracle.missing().map(byName), this.#violations());
  }

  /** @deprecated Use `snapshot`. */
  look(): RingScene {
    return this.snapshot();
  }

  /** Violations, and conditions that must hold once nothing fails but do not hold yet. */
  judge(): readonly string[] {
    return [...this.#violations(), ...this.#oracle.missing().map(byName)];
  }

  /** Called after every event. */
  #watch(): false {
    this.#chronicle.observe();
    // A violation can be reported again after every later event.
    if (this.#oracle.violations.length < watchedViolationsMax) this.#oracle.observe();
    else this.#subject.changed.clear();
    return false;
  }

  /** A new peer joins the ring with this number. */
  #bear(ring: number): void {
    const family = this.#subject.residents.filter(({ host, view }) => {
      return this.#births.get(host.name) === ring && view.successor !== undefined;
    });
    this.#admit(family, ring);
  }

  #join(beside: string | undefined): string | undefined {
    if (beside === undefined) return this.#subject.join() === undefined ? full : undefined;
    const one = this.#find(beside);
    if (one?.view.successor === undefined) return `${beside} has no place, so nobody can join beside it.`;
    return this.#admit([one], this.#births.get(beside)) === undefined ? full : undefined;
  }

  #admit(family: readonly RunningPeer[], ring: number | undefined): SimulatedHost | undefined {
    const contacts = this.#random.shuffle([...family]).slice(0, ringContactsMax);
    const host = this.#subject.join(contacts);
    if (host !== undefined && ring !== undefined) this.#births.set(host.name, ring);
    return host;
  }

  #introduce(name: string, to: string): string | undefined {
    const one = this.#find(name);
    const other = this.#find(to);
    if (one === undefined || other === undefined) return `${one === undefined ? name : to} does not run.`;
    if (one === other) return 'A peer cannot be introduced to itself.';
    if (!this.#subject.canTalk(one.host, other.host)) return `${name} and ${to} cannot talk to each other.`;

    this.#subject.universe.note('nemesis', 'introduce', () => `${name} to ${to}`);
    this.#subject.introduce(one, other);
    return undefined;
  }

  #quieten(): undefined {
    this.#subject.universe.note('nemesis', 'heal', () => 'no more faults');
    this.#nemesis.stop();
    this.#watch();
  }

  #find(name: string): RunningPeer | undefined {
    return this.#subject.residents.find(({ host }) => host.name === name);
  }

  #violations(): readonly string[] {
    const { faults } = this.#subject.universe;
    const bugs = faults.map(({ host, fault }) => `${host} had a bug, in ${fault.path} at ${fault.event}`);
    return [...bugs, ...this.#oracle.violations.map(byName)];
  }
}

const full = 'The maximum number of peers is reached.';
const scenarioOfRings = scenarios.find(({ rings }) => rings !== undefined)!;

/** The oracle shows peers that it knows only as contacts by their addresses, which begin with their names. */
function byName(text: string): string {
  return text.replaceAll(/\b(p\d+):\d+/g, '$1');
}
