import { IntMap } from '../../../foundation/base/index.ts';
import {
  busyRequestsMin,
  cautiousDoublingMsMax,
  cautiousDoublingMsMin,
  doublingMsMax,
  doublingMsMin,
  firstShare,
  flowIdleMs,
  growingWaitMsMax,
  refusalsPerTickMax,
  relievedMs,
  stallMs,
  suspectMsMax,
  toleratedRequests,
  waitingRequestsMax,
  waitMsMax,
} from './limits.ts';
import { QueueDetector, type Suspicion } from './queueDetector.ts';
import { RequestKinds } from './requestKinds.ts';
import type { Protection } from './requestLimits.ts';
import { ShareSearch } from './shareSearch.ts';
import { Flow, Ticket } from './ticket.ts';

/**
 * Fair queuing before one instance. While some kinds of request queue up in the instance, each client may have the same
 * number of them there, its share, and its further ones wait (LOAD-2). Other requests are only paced: the share of
 * their client doubles while they wait, so that a burst does not fill the instance before its first responses.
 */
export class FairShares {
  protection: Protection = { mode: 'act', canGrow: false };
  /** Gets the suspicions that are not verified, because the loop only advises. */
  onAdvice: (client: string, suspicion: Suspicion) => void = () => undefined;
  readonly #kinds = new RequestKinds();
  /** Watches all requests, for a load that is spread over many kinds. */
  readonly #overall = new QueueDetector();
  readonly #tickets = new IntMap<Ticket>();
  readonly #pacedFlows = new Map<string, Flow>();
  readonly #limitedFlows = new Map<string, Flow>();
  /** The flows with waiting requests. */
  readonly #backlogged = new Set<Flow>();
  /** Undefined while no queue is suspected. */
  #search: ShareSearch | undefined;
  /** When the search last made a request wait. */
  #limitedMs = 0;
  /** The last tick, and the last one that came late. */
  #tickedMs = 0;
  #stalledMs = 0;
  #sweptMs = 0;
  #lastNumber = 0;
  #waiting = 0;

  /** Sends a request, lets it wait, or refuses it. */
  enter(client: string, method: string, target: string, nowMs: number): Ticket {
    if (this.#tickets.size === 0) this.#tickedMs = nowMs;
    if (this.#waiting === 0) this.#endSearchIfOver(nowMs);
    if (nowMs - this.#sweptMs > flowIdleMs) this.#removeIdleFlows(nowMs);

    const kind = this.#kinds.detectorOf(method, target, nowMs);
    const flow = this.#flowOf(client, kind, nowMs);
    const ticket = new Ticket(++this.#lastNumber, kind, flow);

    if (flow.waiting.length === 0 && this.#canSend(ticket)) this.#send(ticket, nowMs);
    else if (flow.waiting.length < this.#queueLengthMax(flow) && this.#hasRoomFor(flow)) this.#enqueue(ticket);
    else ticket.state = 'refused';

    if (ticket.state !== 'refused') this.#tickets.set(ticket.number, ticket);
    return ticket;
  }

  /** The instance has the whole request. The latency begins here, so a slow upload is no sign of a queue. */
  deliver(ticket: Ticket, nowMs: number): void {
    if (ticket.state !== 'sent') return;

    ticket.state = 'delivered';
    ticket.sinceMs = nowMs;
    ticket.ahead = ticket.kind.unanswered++;
    ticket.kindResponses = ticket.kind.responses;
    ticket.flowResponses = ticket.flow.responses;
    ticket.overallAhead = this.#overall.unanswered++;
    ticket.overallResponses = this.#overall.responses;
  }

  /** The response has begun. Its body does not count, so streams and downloads take nothing from a share. */
  answer(ticket: Ticket, nowMs: number): void {
    if (ticket.state === 'delivered') {
      if (ticket.flow.search === undefined) this.#detect(ticket, nowMs);
      else ticket.flow.search.onResponse(nowMs - ticket.sinceMs);

      this.#overall.responses++;
      ticket.kind.responses++;
      ticket.flow.responses++;
      this.#endTrial(ticket, nowMs);
    }

    this.#remove(ticket, nowMs);
  }

  /** The request has ended without a response. It keeps its place for a while, or aborting would evade the share. */
  leave(ticket: Ticket, nowMs: number): void {
    if (ticket.state === 'delivered' && ticket.flow.search !== undefined) ticket.isAbandoned = true;
    else this.#remove(ticket, nowMs);
  }

  #remove(ticket: Ticket, nowMs: number): void {
    const { flow, state } = ticket;
    if (state === 'ended' || state === 'refused') return;

    if (state === 'delivered') {
      ticket.kind.unanswered--;
      this.#overall.unanswered--;
    }

    this.#detach(ticket);
    this.#tickets.delete(ticket.number);
    ticket.state = 'ended';
    ticket.trialOf?.withdraw();

    this.#advance(flow, nowMs);
  }

  /** Must be called often while requests are open. */
  tick(nowMs: number): void {
    if (nowMs - this.#tickedMs > stallMs) this.#stalledMs = nowMs;
    this.#tickedMs = nowMs;

    for (const flow of this.#backlogged) {
      if (flow.search === undefined) pace(flow, this.#overall, nowMs);
      else this.#limitedMs = nowMs;

      this.#advance(flow, nowMs);
      this.#refuseExcess(flow);
    }

    if (this.#search !== undefined) this.#removeOverdue(this.#search, nowMs);
    this.#endSearchIfOver(nowMs);
  }

  #flowsOf(search: ShareSearch | undefined): Map<string, Flow> {
    return search === undefined ? this.#pacedFlows : this.#limitedFlows;
  }

  #flowOf(client: string, kind: QueueDetector, nowMs: number): Flow {
    const search = this.#search?.isLimiting(kind) ? this.#search : undefined;
    const known = this.#flowsOf(search).get(client);
    if (known?.size === 0) known.doubledMs = nowMs;
    if (known !== undefined) return known;

    const flow = new Flow(client, search, nowMs);
    this.#flowsOf(search).set(client, flow);
    return flow;
  }

  #canSend({ flow, kind }: Ticket): boolean {
    const share = flow.search?.share ?? Math.max(flow.pacedShare, 4 * kind.capacity);
    return flow.sent < share || this.protection.mode !== 'act';
  }

  /** LOAD-1: a suspicion alone refuses nothing. */
  #queueLengthMax({ search }: Flow): number {
    if (!search?.isSaturated) return Number.POSITIVE_INFINITY;

    const waitMs = this.protection.canGrow ? growingWaitMsMax : waitMsMax;
    return Math.max(toleratedRequests, Math.ceil((waitMs * search.share) / search.latencyMs));
  }

  #hasRoomFor(flow: Flow): boolean {
    return this.#waiting < waitingRequestsMax || flow.waiting.length < toleratedRequests;
  }

  #enqueue(ticket: Ticket): void {
    ticket.flow.waiting.push(ticket);
    this.#waiting++;
    this.#backlogged.add(ticket.flow);
  }

  #send(ticket: Ticket, nowMs: number): void {
    ticket.state = 'sent';
    ticket.sinceMs = nowMs;
    ticket.flow.sent++;
  }

  /** Takes a request out of its flow. */
  #detach(ticket: Ticket): void {
    const { flow } = ticket;

    if (ticket.state === 'waiting') this.#dequeue(ticket);
    else flow.sent--;

    // All responses of a busy client can arrive at once. Without its flow, it would be paced like a new one.
    const hasGrown = flow.pacedShare > firstShare;
    if (flow.size === 0 && !hasGrown) this.#flowsOf(flow.search).delete(flow.client);
  }

  #removeIdleFlows(nowMs: number): void {
    this.#sweptMs = nowMs;

    for (const { client, size, doubledMs } of this.#pacedFlows.values())
      if (size === 0 && nowMs - doubledMs > flowIdleMs) this.#pacedFlows.delete(client);
  }

  #dequeue(ticket: Ticket): void {
    const { waiting } = ticket.flow;
    waiting.splice(waiting.indexOf(ticket), 1);
    this.#waiting--;

    if (waiting.length === 0) this.#backlogged.delete(ticket.flow);
  }

  #advance({ waiting, search }: Flow, nowMs: number): void {
    while (waiting.length > 0 && this.#canSend(waiting[0]!)) {
      const ticket = waiting[0]!;
      this.#dequeue(ticket);
      this.#send(ticket, nowMs);

      if (search !== undefined && this.#isWithinShares(search) && search.enrol()) ticket.trialOf = search;
      ticket.onDecided?.();
    }
  }

  /** Whether the requests from the time of a larger share have left the instance. */
  #isWithinShares(search: ShareSearch): boolean {
    if (search.hasTrial) return true;

    for (const flow of this.#backlogged) if (flow.search === search && flow.sent > search.share) return false;
    return true;
  }

  /** Shortens a queue that has grown before the saturation was known. The factor spares it from noise in the limit. */
  #refuseExcess(flow: Flow): void {
    const lengthMax = this.#queueLengthMax(flow);
    const excess = Math.min(refusalsPerTickMax, flow.waiting.length - 3 * lengthMax);
    if (excess <= 0) return;

    for (const ticket of flow.waiting.splice(-excess)) {
      this.#waiting--;
      this.#tickets.delete(ticket.number);
      ticket.state = 'refused';
      ticket.onDecided?.();
    }
  }

  #removeOverdue({ latencyMs, overdueMs }: ShareSearch, nowMs: number): void {
    for (const ticket of [...this.#tickets.values()]) {
      const { flow, state, sinceMs, isAbandoned } = ticket;
      const isOverdue = nowMs - sinceMs >= (isAbandoned ? latencyMs : overdueMs);
      if (flow.search === undefined || state === 'waiting' || !isOverdue) continue;

      if (state === 'delivered' && !isAbandoned) this.#endTrial(ticket, nowMs);
      this.#remove(ticket, nowMs);
    }
  }

  #endTrial(ticket: Ticket, nowMs: number): void {
    ticket.trialOf?.onResult(nowMs - ticket.sinceMs);
    ticket.trialOf = undefined;
  }

  #detect(ticket: Ticket, nowMs: number): void {
    const { flow, kind } = ticket;
    const latencyMs = nowMs - ticket.sinceMs;
    const hasMetStall = ticket.sinceMs < this.#stalledMs || nowMs - this.#tickedMs > stallMs;
    if (hasMetStall && latencyMs < suspectMsMax) {
      for (const detector of [kind, this.#overall]) detector.skip(latencyMs);
      return;
    }

    const { usualMs } = kind;
    const isBusy = flow.size >= busyRequestsMin;
    const ofKind = kind.add(latencyMs, ticket.ahead, kind.responses - ticket.kindResponses, isBusy);
    const overall = this.#overall.add(
      latencyMs,
      ticket.overallAhead,
      this.#overall.responses - ticket.overallResponses,
      isBusy,
    );
    if (!isBusy) return;
    if (this.#search?.isInSameQueue(latencyMs, usualMs)) return this.#limit(this.#search, kind, nowMs);

    const suspicion = ofKind ?? (isSpread(flow, kind) ? overall : undefined);
    if (suspicion === undefined || suspicion.usualMs > suspectMsMax) return;
    if (this.protection.mode !== 'act') return this.onAdvice(flow.client, suspicion);

    // The responses during one latency show how many requests the instance really holds for that time.
    this.#search ??= new ShareSearch(suspicion, Math.min(flow.sent, flow.responses - ticket.flowResponses + 1));
    this.#limit(this.#search, kind, nowMs);
  }

  #limit(search: ShareSearch, kind: QueueDetector, nowMs: number): void {
    search.kinds.add(kind);
    this.#limitedMs = nowMs;
    this.#regroup(nowMs);
  }

  #endSearchIfOver(nowMs: number): void {
    const search = this.#search;
    if (search === undefined) return;

    if (search.phase === 'refuted') for (const kind of [this.#overall, ...search.kinds]) kind.accept(search.latencyMs);
    else if (nowMs - this.#limitedMs < relievedMs) return;

    this.#search = undefined;
    this.#regroup(nowMs);
  }

  /** Moves the open requests to their flows, after the queued kinds have changed. */
  #regroup(nowMs: number): void {
    for (const ticket of [...this.#tickets.values()].sort((a, b) => a.number - b.number)) {
      const flow = this.#flowOf(ticket.flow.client, ticket.kind, nowMs);
      if (flow === ticket.flow) continue;

      this.#detach(ticket);
      ticket.flow = flow;
      ticket.flowResponses = flow.responses;

      if (ticket.state === 'waiting') this.#enqueue(ticket);
      else flow.sent++;

      if (ticket.isAbandoned && flow.search === undefined) this.#remove(ticket, nowMs);
    }
  }
}

/** Whether a kind has only a small part of the requests of a flow. */
function isSpread(flow: Flow, kind: QueueDetector): boolean {
  return kind.unanswered < flow.sent / 4;
}

/** Doubles the share of a flow with waiting requests, if that is due. */
function pace(flow: Flow, overall: QueueDetector, nowMs: number): void {
  const { kind } = flow.waiting[0]!;
  const { isRising, usualMs } = isSpread(flow, kind) ? overall : kind;
  const dueMs = isRising
    ? Math.min(cautiousDoublingMsMax, Math.max(cautiousDoublingMsMin, firstShare * usualMs))
    : Math.min(doublingMsMax, Math.max(doublingMsMin, 4 * usualMs));
  if (nowMs - flow.doubledMs < dueMs) return;

  flow.pacedShare = Math.max(flow.pacedShare, 2 * flow.sent);
  flow.doubledMs = nowMs;
}
