import { IntMap } from '../../../foundation/base/index.ts';
import type { Address, World } from '../../../foundation/world/index.ts';
import { type RequestMessage, splitMessage } from '../../command/index.ts';
import { nearKnownMs, nearSilenceMs } from '../limits.ts';
import { decodeResult, hasMoved, type Pending, replyFor } from '../pending.ts';
import type { Reply } from '../storePort.ts';
import type { RequestBatchHost } from './requestBatch.ts';
import type { Route } from './route.ts';

/** The services of the router that follower reads need. */
interface FollowerReadCallsHost extends RequestBatchHost {
  /** Replies to the call. */
  done(pending: Pending, reply: Reply): void;
  /** No near member can answer: sends the call to the leader of its cell. */
  decline(pending: Pending): void;
}

interface SentRead {
  readonly pending: Pending;
  readonly to: Address;
  readonly sentMs: number;
}

type FollowerRead = RequestMessage & { readonly kind: 'followerRead' };

/**
 * Follower reads: sends them to the nearest member of their cell, which is this peer or the member that answered
 * fastest recently. If that member cannot answer, for whatever reason, the read goes to the leader like any other.
 */
export class FollowerReadCalls {
  readonly #world: World;
  readonly #own: Address;
  readonly #host: FollowerReadCallsHost;
  readonly #sent = new IntMap<SentRead>();
  /** The last response time of each member, and when it was measured. */
  readonly #tookMs = new Map<Address, { readonly ms: number; readonly atMs: number }>();
  /** The reads of this turn, grouped by receiver. */
  #fresh = new Map<
    string,
    { readonly to: Address; readonly message: FollowerRead; readonly reads: FollowerRead['reads'][number][] }
  >();
  #reader = '';
  #last = 0;

  constructor(world: World, own: Address, host: FollowerReadCallsHost) {
    this.#world = world;
    this.#own = own;
    this.#host = host;
  }

  /** Asks the nearest member; false if the leader has to answer. */
  take(route: Route, pending: Pending): boolean {
    const { call, isRead, isDeclined, isPart } = pending;
    const { maxStalenessMs, connectionOrder: order } = call;
    const { kind } = call.command;
    if (maxStalenessMs === undefined || !isRead || isDeclined || isPart || order !== 0) return false;
    if (kind === 'border' || kind === 'merge' || kind === 'changes') return false;

    const to = this.#nearest(route);
    if (to === undefined) return false;

    const id = ++this.#last;
    this.#sent.set(id, { pending, to, sentMs: this.#world.clock.monotonicMs() });
    this.#gather(route.hint.cell, to, maxStalenessMs, { id, command: pending.command });
    return true;
  }

  answered(from: Address, { reader, answers }: RequestMessage & { readonly kind: 'nearAnswers' }): void {
    if (reader !== this.#reader) return;
    for (const { id, result } of answers) {
      const read = this.#sent.get(id);
      if (read === undefined || read.to !== from) continue;

      this.#learn(from, this.#world.clock.monotonicMs() - read.sentMs);
      const decoded = result && decodeResult(result);
      const isAnswer = decoded?.kind === 'done' && !hasMoved(decoded);
      if (!isAnswer) this.#decline(id, read);
      else {
        this.#sent.delete(id);
        const { pending } = read;
        this.#host.done(pending, replyFor(pending, decoded, '', id));
      }
    }
  }

  /** Does not wait for silent members: their reads go to the leader. */
  tick(nowMs: number): void {
    for (const [id, read] of [...this.#sent]) {
      if (nowMs - read.sentMs < nearSilenceMs) continue;
      this.#learn(read.to, nowMs - read.sentMs);
      this.#decline(id, read);
    }
  }

  #decline(id: number, { pending }: SentRead): void {
    this.#sent.delete(id);
    pending.isDeclined = true;
    this.#host.decline(pending);
  }

  #learn(member: Address, ms: number): void {
    this.#tookMs.set(member, { ms, atMs: this.#world.clock.monotonicMs() });
  }

  /** Members without a measurement are tried first, so that all are known after a few reads. */
  #nearest({ hint: { members } }: Route): Address | undefined {
    const addresses = members.map(({ address }) => address);
    if (addresses.includes(this.#own)) return this.#own;

    const sinceMs = this.#world.clock.monotonicMs() - nearKnownMs;
    for (const [member, { atMs }] of this.#tookMs) if (atMs < sinceMs) this.#tookMs.delete(member);

    const took = (member: Address): number => this.#tookMs.get(member)?.ms ?? 0;
    return addresses.reduce<Address | undefined>(
      (best, one) => (best === undefined || took(one) < took(best) ? one : best),
      undefined,
    );
  }

  #gather(cell: string, to: Address, maxStalenessMs: number, read: FollowerRead['reads'][number]): void {
    if (this.#fresh.size === 0) this.#host.atTurnEnd(() => this.#flush());
    const key = `${to} ${cell} ${maxStalenessMs}`;
    let fresh = this.#fresh.get(key);
    if (fresh === undefined) {
      if (this.#reader === '') this.#reader = this.#world.entropy.hex(16);
      const ageMaxMs = Number.isSafeInteger(Math.floor(maxStalenessMs))
        ? Math.max(0, Math.floor(maxStalenessMs))
        : undefined;
      const reads: FollowerRead['reads'][number][] = [];
      fresh = { to, reads, message: { kind: 'followerRead', cell, reader: this.#reader, ageMaxMs, reads } };
      this.#fresh.set(key, fresh);
    }

    fresh.reads.push(read);
  }

  #flush(): void {
    const fresh = this.#fresh;
    this.#fresh = new Map();
    for (const { to, message } of fresh.values()) for (const piece of splitMessage(message)) this.#host.send(to, piece);
  }
}
