import { text } from '../../../../../foundation/base/index.ts';
import type { Answer, SimpleCommand } from '../../../../../store/command/index.ts';
import { decisionKey, instanceOf, type LoopDecision, printable, putJson } from '../../records.ts';
import { RangeKeys, ringKey } from '../keys.ts';
import { gatherMs, moveCooldownMs, optionalMoveMsMax, requiredMoveMsMax, tenureMsMin } from '../limits.ts';
import type { Claim, OwnedRange } from '../ownedRange.ts';
import type { Services } from '../services.ts';
import { putOf } from '../storedValues.ts';
import { ticker } from '../ticker.ts';
import { Balance, type Moves } from './balance.ts';
import { allRanges, type Offer, type RingView, ringAfter, ringRecord, type Server } from './ringView.ts';

export interface PlacerHost {
  readonly name: string;
  readonly ranges: ReadonlyMap<number, OwnedRange>;
  onClaimed(claim: Claim, load: number): void;
}

/** A range that moves as soon as its handlers have ended. A required move interrupts them in the end. */
interface Handover {
  readonly to: string;
  readonly reason: string;
  readonly isRequired: boolean;
  readonly sinceMs: number;
}

/**
 * The placement loop of one type. It runs in every instance that serves the type: any of them assigns the ranges that
 * have no owner, and each gives away only its own. Every write checks the version of the ring.
 */
export class Placer {
  readonly #services: Services;
  readonly #type: PlacerHost;
  /** The last load that was reported for each range. It outlasts the owner. */
  readonly #loads = allRanges.map(() => 0);
  readonly #handovers = new Map<OwnedRange, Handover>();
  readonly #startTicking: () => void;
  #lastChange = { decisions: 0, atMs: Number.NEGATIVE_INFINITY };
  #unrecordedProblem: string | undefined;
  #state: 'idle' | 'writing' | 'closed' = 'idle';

  constructor(services: Services, type: PlacerHost) {
    this.#services = services;
    this.#type = type;
    this.#startTicking = ticker(services.host, () => this.#completeHandovers());
  }

  /** Whether the others know this instance, and it serves the ranges that it has got. */
  get hasJoined(): boolean {
    return this.#own !== undefined && this.#view.rings.has(this.#type.name) && this.#unclaimed.length === 0;
  }

  /** Follows a new view, and makes the next change that is due. */
  reconcile(): void {
    this.#observe();
    if (this.#state !== 'idle' || this.#own === undefined) return;

    const unclaimed = this.#unclaimed;
    if (unclaimed.length > 0) return this.#claim(unclaimed);

    const orphans = allRanges.filter((range) => this.#view.ownerOf(this.#type.name, range) === undefined);
    if (orphans.length > 0) return this.#adopt(orphans);

    if (this.#unrecordedProblem !== undefined) return this.#decide(new Map(), 'failed', this.#unrecordedProblem);
    if (this.#handovers.size === 0) this.#rebalance();
  }

  /** Adds a failure to the history that `why` shows. */
  recordProblem(problem: string): void {
    this.#unrecordedProblem = problem;
  }

  /** Moves a range to an instance whose release can do what this one cannot. Returns false if there is none. */
  moveToCapable(range: number, isCapable: (offer: Offer) => boolean, reason: string): boolean {
    const { ranges } = this.#type;
    const successors = this.#compatible.filter(({ offer }) => isCapable(offer));
    const capable = this.#others.filter(({ offer }) => isCapable(offer));
    const owned = ranges.get(range);
    if (capable.length === 0 || owned === undefined || owned.isMoving) return capable.length > 0;

    // If each range waited for its own first call, the new release would look slow while it is compared with the old.
    if (successors.length > 0)
      this.#begin(this.#balance().distribute([...ranges.keys()], idsOf(successors)), reason, true);
    else if (this.#services.host.steadyMs() - owned.sinceMs > tenureMsMin)
      this.#begin(this.#balance().distribute([range], idsOf(capable)), reason, true);

    return true;
  }

  /** Gives all ranges away. Returns false when none is left, or no other instance. */
  handOver(): boolean {
    const compatible = this.#compatible;
    const successors = compatible.length > 0 ? compatible : this.#others;
    if (successors.length === 0) return false;

    const staying = [...this.#type.ranges].filter(([, owned]) => !owned.isMoving).map(([range]) => range);
    this.#begin(this.#balance().distribute(staying, idsOf(successors)), 'it stops', true);
    return this.#type.ranges.size > 0;
  }

  close(): void {
    this.#state = 'closed';
    this.#handovers.clear();
  }

  get #view(): RingView {
    return this.#services.directory.view;
  }

  get #own(): Server | undefined {
    return this.#view.serversOf(this.#type.name).find(({ id }) => id === this.#services.self);
  }

  get #staying(): readonly Server[] {
    return this.#view.serversOf(this.#type.name).filter(({ isLeaving }) => !isLeaving);
  }

  get #others(): readonly Server[] {
    return this.#staying.filter(({ id }) => id !== this.#services.self);
  }

  /** The others that can read the states of this release, and have all its calls. */
  get #compatible(): readonly Server[] {
    const { versions = [], calls = [] } = this.#own?.offer ?? {};
    return this.#others.filter(
      ({ offer }) => offer.versions.includes(versions[0]!) && calls.every((call) => offer.calls.includes(call)),
    );
  }

  get #unclaimed(): readonly number[] {
    const { name, ranges } = this.#type;
    return allRanges.filter(
      (range) => this.#view.assigneeOf(name, range) === this.#services.self && !ranges.has(range),
    );
  }

  #observe(): void {
    const { name, ranges } = this.#type;
    const ring = this.#view.rings.get(name);

    for (const [range, owned] of ranges) {
      const isAssigned = this.#view.assigneeOf(name, range) === this.#services.self;
      if (!isAssigned || ring?.ranges[range]?.token !== owned.claim.token) owned.close();
    }

    for (const { offer } of this.#view.serversOf(name))
      for (const { range, load } of offer.loads) if (range in this.#loads) this.#loads[range] = load;

    if (ring !== undefined && ring.decisions !== this.#lastChange.decisions)
      this.#lastChange = { decisions: ring.decisions, atMs: this.#services.host.steadyMs() };
  }

  /** Writes the fences. From then on no earlier owner can commit (CALL-1). */
  #claim(ranges: readonly number[]): void {
    const { name } = this.#type;
    const ring = this.#view.rings.get(name)!;
    const fences = ranges.map((range) => putOf(new RangeKeys(name, range).fence, text, this.#services.self));

    this.#write(fences, (version) => {
      for (const range of ranges)
        this.#type.onClaimed({ range, token: ring.ranges[range]!.token, version }, this.#loads[range]!);
    });
  }

  #adopt(orphans: readonly number[]): void {
    const candidates = idsOf(this.#staying);
    if (!this.#services.directory.isReliable || candidates.length === 0) return;

    const gone = orphans.flatMap((range) => this.#view.assigneeOf(this.#type.name, range) ?? []);
    const reason = gone.length === 0 ? 'the type is new' : `the lease of ${namesOf(gone)} has ended`;
    const moves = this.#balance().distribute(orphans, candidates);
    this.#decide(moves, 'done', `${textOf(moves)}, because ${reason}`);
  }

  #rebalance(): void {
    const { self, host } = this.#services;
    const ring = this.#view.rings.get(this.#type.name)!;
    const candidates = idsOf(this.#compatible);
    const hasNewcomer = candidates.some((id) => !ring.owners.includes(id));
    const isCooling = host.steadyMs() - this.#lastChange.atMs < moveCooldownMs;
    if (ring.isHeld || candidates.length === 0 || (isCooling && !hasNewcomer)) return;

    const balance = this.#balance();
    const ratio = balance.ratioOf(self).toFixed(2);
    const moves = balance.relieve(self, candidates);
    this.#begin(moves, `it has ${ratio} times the mean ${balance.isMeasured ? 'load' : 'number'}`, false);
  }

  #balance(): Balance {
    const owners = allRanges.map((range) => this.#view.ownerOf(this.#type.name, range));
    return new Balance(idsOf(this.#staying), owners, this.#loads);
  }

  #begin(moves: Moves, reason: string, isRequired: boolean): void {
    for (const [range, to] of moves) {
      const owned = this.#type.ranges.get(range);
      if (owned === undefined || owned.isMoving) continue;

      owned.isMoving = true;
      this.#handovers.set(owned, { to, reason, isRequired, sinceMs: this.#services.host.steadyMs() });
      this.#startTicking();
    }
  }

  /** Moves the ranges that are ready. Returns whether any handover is open. */
  #completeHandovers(): boolean {
    const nowMs = this.#services.host.steadyMs();
    this.#dropObsolete(nowMs);

    const all = [...this.#handovers];
    const ready = all.filter(([owned, { sinceMs }]) => owned.isQuiet || nowMs - sinceMs > requiredMoveMsMax);
    const first = ready[0]?.[1];
    const isDue = first !== undefined && (ready.length === all.length || nowMs - first.sinceMs > gatherMs);

    if (isDue && this.#state === 'idle') {
      const moves = new Map(ready.map(([{ claim }, { to }]) => [claim.range, to]));
      this.#decide(moves, 'done', `${textOf(moves)} from ${instanceOf(this.#services.self)}, because ${first.reason}`);
    }

    return all.length > 0;
  }

  #dropObsolete(nowMs: number): void {
    const targets = idsOf(this.#others);

    for (const [owned, { to, isRequired, sinceMs }] of this.#handovers) {
      const isLate = !isRequired && nowMs - sinceMs > optionalMoveMsMax;
      if (!isLate && targets.includes(to) && this.#type.ranges.get(owned.claim.range) === owned) continue;

      owned.isMoving = false;
      this.#handovers.delete(owned);
      if (isLate) this.#lastChange.atMs = nowMs;
    }
  }

  #decide(moves: Moves, state: LoopDecision['state'], reason: string): void {
    const { name } = this.#type;
    const ring = ringAfter(this.#view.rings.get(name), moves);
    const decision: LoopDecision = {
      name,
      number: ring.decisions,
      atMs: this.#services.host.nowMs(),
      by: instanceOf(this.#services.self),
      state,
      output: '',
      text: printable(`${name}: ${reason}`),
    };

    this.#write([putOf(ringKey(name), ringRecord, ring), putJson(decisionKey(name, ring.decisions), decision)], () => {
      if (state === 'failed') this.#unrecordedProblem = undefined;
    });
  }

  #write(commands: readonly SimpleCommand[], onCommitted: (version: number) => void): void {
    const { host, directory } = this.#services;
    const checks = [this.#view.checkOf(this.#type.name)];
    this.#state = 'writing';

    host.call({ kind: 'transaction', checks, ranges: [], commands }, (answer: Answer | undefined) => {
      if (this.#state === 'closed') return;

      this.#state = 'idle';
      if (answer?.kind === 'executed') onCommitted(answer.version);

      // A newer view may have arrived meanwhile.
      this.#observe();
      if (answer !== undefined) directory.refresh();
    });
  }
}

function idsOf(servers: readonly Server[]): readonly string[] {
  return servers.map(({ id }) => id);
}

function namesOf(ids: Iterable<string>): string {
  return [...new Set(ids)].map(instanceOf).sort().join(', ');
}

function textOf(moves: Moves): string {
  return `${moves.size === 1 ? '1 range goes' : `${moves.size} ranges go`} to ${namesOf(moves.values())}`;
}
