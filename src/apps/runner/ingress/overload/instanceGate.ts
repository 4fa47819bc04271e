import { IntMap } from '../../../../foundation/base/index.ts';
import {
  FairShares,
  type Protection,
  type SlowClient,
  SlowClients,
  stuckRequestsMin,
  type Ticket,
} from '../../../hosting/index.ts';
import type { Backend, Outcome } from '../backend.ts';
import type { RequestOutcomes } from '../requestOutcomes.ts';
import { abortResponse, isOver } from '../response.ts';
import { shareRetryMs, slowCheckTicks, tickMs } from './limits.ts';
import type { Passage, Send } from './passage.ts';
import { type Refusal, type Refusals, sendTooManyNow } from './refusals.ts';
import { hasFreeWorker } from './workerProbe.ts';

/** Applies the fair shares and the bans to the requests for one local instance, from whichever ingress they come. */
export class InstanceGate {
  readonly #backend: Backend;
  readonly #refusals: Refusals;
  readonly #outcomes: RequestOutcomes;
  readonly #shares = new FairShares();
  readonly #slowClients = new SlowClients();
  /** By the numbers of their tickets. */
  readonly #open = new IntMap<Passage>();
  /** Runs while requests are open. */
  #timer: NodeJS.Timeout | undefined;
  #ticks = 0;
  #responses = 0;
  #isProbing = false;
  /** The stuck requests at the last ban. */
  #stuck = 0;

  constructor(backend: Backend, refusals: Refusals, outcomes: RequestOutcomes) {
    this.#backend = backend;
    this.#refusals = refusals;
    this.#outcomes = outcomes;
    this.#shares.onAdvice = (client, suspicion) => refusals.advise(this.#refusalOf(client, 'share', { ...suspicion }));
  }

  follow(protection: Protection): void {
    this.#shares.protection = protection;
  }

  async pass(passage: Passage, send: Send): Promise<Outcome> {
    const { client, response } = passage;
    const nowMs = performance.now();

    const banLeftMs = this.#isActing ? this.#slowClients.banLeftMs(client, nowMs) : 0;
    if (banLeftMs > 0) return this.#refuseBanned(passage, banLeftMs);

    const ticket = this.#shares.enter(client, response.req.method ?? '', response.req.url ?? '', nowMs);
    this.#open.set(ticket.number, passage);
    this.#timer ??= setInterval(() => this.#tick(), tickMs).unref();

    try {
      if (ticket.state === 'waiting') await this.#waitForTurn(ticket, passage);
      if (ticket.state === 'refused') return this.#refuseExcess(ticket, passage);
      if (isOver(response) || response.headersSent) return 'done';

      this.#watch(ticket, passage);
      return await send(passage);
    } finally {
      this.#open.delete(ticket.number);
      if (ticket.state !== 'ended') this.#shares.leave(ticket, performance.now());
    }
  }

  get #isActing(): boolean {
    return this.#shares.protection.mode === 'act';
  }

  /** A waiting request counts as in flight, for load balancing and for draining. */
  async #waitForTurn(ticket: Ticket, { response }: Passage): Promise<void> {
    const beganMs = performance.now();
    const { tracker } = this.#backend;

    tracker.inFlight++;
    await new Promise<void>((resolve) => {
      ticket.onDecided = resolve;
      response.once('close', resolve);
    });
    tracker.inFlight--;

    if (ticket.flow.search?.isSaturated) this.#outcomes.onHeld(this.#backend, performance.now() - beganMs);
  }

  #watch(ticket: Ticket, passage: Passage): void {
    if (passage.hasBody) passage.response.req.once('end', () => this.#shares.deliver(ticket, performance.now()));
    else this.#shares.deliver(ticket, ticket.sinceMs);

    passage.onResponse = () => {
      this.#responses++;
      this.#shares.answer(ticket, performance.now());
    };
  }

  #refuseExcess({ flow }: Ticket, { client, response }: Passage): Outcome {
    this.#refusals.count(this.#refusalOf(client, 'share', { ...flow.search?.suspicion }));
    this.#outcomes.onShed(this.#backend);
    this.#refusals.sendTooMany(response, 'share', shareRetryMs);
    return 'done';
  }

  #refuseBanned({ client, response }: Passage, leftMs: number): Outcome {
    this.#refusals.count(this.#refusalOf(client, 'slow', { stuck: this.#stuck }));
    this.#refusals.sendTooMany(response, 'slow', leftMs);
    return 'done';
  }

  #refusalOf(client: string, reason: Refusal['reason'], evidence: Refusal['evidence']): Refusal {
    const { app, service } = this.#backend;
    return { app, service, client, reason, evidence };
  }

  #tick(): void {
    this.#shares.tick(performance.now());
    this.#ticks++;

    if (this.#open.size < stuckRequestsMin) this.#slowClients.reset();
    else if (this.#ticks % slowCheckTicks === 0 && !this.#isProbing) void this.#checkSlowClients();

    if (this.#open.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** LOAD-4: slow transfers are left alone while the instance has a worker for other clients. */
  async #checkSlowClients(): Promise<void> {
    const suspect = this.#slowClients.suspectIn(this.#open.values());
    if (suspect === undefined) return;
    if (suspect.probeMs === 0) return this.#ban(suspect);

    const responses = this.#responses;
    this.#isProbing = true;
    const isFree = await hasFreeWorker(this.#backend, suspect.probeMs);
    this.#isProbing = false;
    if (isFree) return;

    this.#slowClients.reset();
    const isStillStuck = this.#slowClients.suspectIn(this.#open.values())?.client === suspect.client;
    if (isStillStuck && this.#responses === responses) this.#ban(suspect);
    this.#slowClients.reset();
  }

  #ban({ client, stuck }: SlowClient): void {
    const refusal = this.#refusalOf(client, 'slow', { stuck });
    if (this.#shares.protection.mode === 'advise') this.#refusals.advise(refusal);
    if (!this.#isActing) return;

    this.#stuck = stuck;
    this.#slowClients.ban(client, performance.now());

    for (const [number, passage] of this.#open) {
      if (passage.client !== client || passage.waitsFor === 'nothing') continue;

      this.#open.delete(number);
      this.#refusals.count(refusal);
      this.#evict(passage);
    }
  }

  /** A status keeps a relaying ingress from trying the request at another instance. */
  #evict({ client, response, abort }: Passage): void {
    if (response.headersSent) abortResponse(response);
    else sendTooManyNow(response, 'slow', this.#slowClients.banLeftMs(client, performance.now()));

    abort();
  }
}
