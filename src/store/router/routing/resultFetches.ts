import { assert, type Bytes } from '../../../foundation/base/index.ts';
import type { Address, Clock } from '../../../foundation/world/index.ts';
import type { RequestMessage } from '../../command/index.ts';
import { largeResultBytesMax } from '../../state/index.ts';
import { partRequestsMax, partSilenceMs } from '../limits.ts';
import { type Pending, renewTimeout } from '../pending.ts';
import type { Route } from './route.ts';

/** A result that `holder` has for the call with the number `id` on a route. */
interface HeldResult {
  readonly holder: Address;
  readonly handle: string;
  readonly length: number;
  readonly route: Route;
  readonly id: number;
  /** Undefined if the call has ended. */
  readonly pending: Pending | undefined;
  readonly onFetched: (result: Bytes) => void;
}

interface Transfer {
  readonly held: HeldResult;
  readonly bytes: Bytes;
  offset: number;
  /** How often the part at that offset was requested, and when last. */
  requests: number;
  requestedMs: number;
}

/**
 * Fetches results that fit no message: one result and one part at a time, so that other messages are not delayed. A
 * fetch that fails is like a lost answer.
 */
export class ResultFetches {
  readonly #clock: Clock;
  readonly #send: (to: Address, message: RequestMessage) => void;
  /** In the order of their arrival. The first one is being fetched. */
  readonly #queue: HeldResult[] = [];
  #transfer: Transfer | undefined;

  constructor(clock: Clock, send: (to: Address, message: RequestMessage) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** Whether the call has its result, so that answers to further copies of it say nothing. */
  has(pending: Pending): boolean {
    return this.#queue.length > 0 && this.#queue.some((held) => held.pending === pending && isAwaited(held));
  }

  add(held: HeldResult): void {
    assert(held.length <= largeResultBytesMax, 'TX-30: a result exceeds its limit');
    if (this.#queue.some(({ handle }) => handle === held.handle)) return;
    if (held.pending === undefined || this.has(held.pending)) return this.#release(held);

    this.#queue.push(held);
    this.#renewTimeouts();
    this.#beginNext();
  }

  onPart({ handle, offset, bytes }: RequestMessage & { readonly kind: 'resultPart' }): void {
    const transfer = this.#transfer;
    if (transfer?.held.handle !== handle || transfer.offset !== offset) return;
    if (bytes === undefined || !isAwaited(transfer.held)) return this.#end();

    transfer.bytes.set(bytes, offset);
    transfer.offset += bytes.length;
    transfer.requests = 0;
    this.#renewTimeouts();
    if (transfer.offset < transfer.bytes.length) return this.#request(transfer);

    this.#end();
    transfer.held.onFetched(transfer.bytes);
  }

  tick(nowMs: number): void {
    const transfer = this.#transfer;
    if (transfer === undefined) return;

    // These calls are answered, so they are not overdue.
    for (const pending of this.#delayedCalls()) pending.sentMs = nowMs;
    if (nowMs - transfer.requestedMs < partSilenceMs) return;

    if (transfer.requests < partRequestsMax) this.#request(transfer);
    else this.#end();
  }

  #beginNext(): void {
    const [held] = this.#queue;
    if (held === undefined || this.#transfer !== undefined) return;

    this.#transfer = { held, bytes: new Uint8Array(held.length), offset: 0, requests: 0, requestedMs: 0 };
    this.#request(this.#transfer);
  }

  #request(transfer: Transfer): void {
    transfer.requests++;
    transfer.requestedMs = this.#clock.monotonicMs();
    this.#ask(transfer.held, transfer.offset);
  }

  #end(): void {
    this.#release(this.#queue.shift()!);
    this.#transfer = undefined;
    this.#beginNext();
  }

  #release(held: HeldResult): void {
    this.#ask(held, held.length);
  }

  #ask({ holder, route, handle }: HeldResult, offset: number): void {
    this.#send(holder, { kind: 'fetchPart', cell: route.hint.cell, handle, offset });
  }

  #renewTimeouts(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const pending of this.#delayedCalls()) renewTimeout(pending, nowMs);
  }

  /** The calls whose results are queued, and the reads that may not overtake them. */
  *#delayedCalls(): Iterable<Pending> {
    for (const { pending, route, id } of this.#queue.filter(isAwaited)) {
      yield pending;

      const reads = route.orders.readsOf(pending.call.connectionOrder);
      if (reads[0] === id) yield* reads.map((later) => route.reads.get(later)!);
    }
  }
}

function isAwaited(held: HeldResult): held is HeldResult & { readonly pending: Pending } {
  const { route, id, pending } = held;
  return pending !== undefined && (pending.isRead ? route.reads : route.writes).get(id) === pending;
}
