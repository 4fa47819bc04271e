import { type Key, keyAfter } from '../../../foundation/base/index.ts';
import type { ConnectionId, Timeout } from '../../../foundation/world/index.ts';
import type { Answer, ChangePosition, Command } from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import { awaitedBytesMax, awaitedKeysMax, awaitedRowsMax, recheckMs, waitersMax } from '../limits.ts';
import type { ReplySlot, ReplyTarget } from './replySlot.ts';
import { hasNoEntries, isStreamRead, retryOf, type StreamRead } from './streamWait.ts';
import { type Taking, WaitRegistration } from './waitRegistration.ts';

/** The services of the gateway that `BlockedClients` needs. */
interface BlockedClientsHost {
  readonly nowMs: number;
  /** Sends a command again for a slot. The reply comes back through its connection. */
  call(command: Command, replySlot: ReplySlot): void;
  /** Delivers a reply for a slot, as if the store had sent it. */
  reply(replySlot: ReplySlot, reply: Reply): void;
  /** A new name for a blocked client; undefined while the feature level has no registrations. */
  waiterName(): string | undefined;
  /** Sends a command after the earlier ones of a client, and ignores the reply. */
  send(command: Command, client: ConnectionId): void;
  /** Sends a command to the store that belongs to no client. */
  ask(command: Command, then: (reply: Reply) => void): void;
  /** Calls `BlockedClients.review` once after the delay, unless it is cancelled. */
  reviewAfter(delayMs: number): Timeout;
}

/** A client that is blocked until there is an element. */
interface Waiter {
  readonly replySlot: ReplySlot;
  readonly awaitedKeys: readonly AwaitedKey[];
  untilMs: number;
  /** The error that the client gets instead of an empty reply when its wait ends. */
  error: string | undefined;
  /** The key for which its command is in flight. */
  tried: AwaitedKey | undefined;
  readonly registration: WaitRegistration | undefined;
  /** The command that a reader of streams sends after a change. */
  readonly retry: StreamRead | undefined;
  /** Keys that changed since the last attempt. */
  readonly news: Set<AwaitedKey>;
}

/**
 * A key that blocked clients wait for, with the clients in order of arrival and the position up to which its changes
 * are known.
 */
interface AwaitedKey {
  readonly name: string;
  readonly key: Key;
  readonly waiters: Set<Waiter>;
  /** Its clients take nothing from each other, so a change wakes all of them (XREAD). */
  readonly isShared: boolean;
  place: ChangePosition | undefined;
  isAsking: boolean;
  /** When to ask for changes again, after a pause. */
  againMs: number | undefined;
}

/**
 * Clients of this peer that are blocked until there is an element to take (BLPOP and similar commands). The cell
 * reports a change of an awaited key as in any change feed. Then the client that has waited longest tries again, and
 * the next one after it succeeded. Taking is a command in the log, so each element goes to exactly one client,
 * whichever peers they are connected to. The clients are registered with the cell, which keeps other commands from
 * an element until they have tried. Readers of streams wait in the same way, but are not registered.
 */
export class BlockedClients {
  readonly #host: BlockedClientsHost;
  readonly #waiters = new Map<ReplyTarget, Waiter>();
  readonly #awaitedKeys = new Map<string, AwaitedKey>();
  /** The next review. There is at most one, because each review plans the next. */
  #review: Timeout | undefined;
  #reviewMs = Number.POSITIVE_INFINITY;

  constructor(host: BlockedClientsHost) {
    this.#host = host;
  }

  get count(): number {
    return this.#waiters.size;
  }

  /** Unblocks a client before its timeout. Returns false if it is not blocked. */
  release(id: ConnectionId, error: string | undefined): boolean {
    const waiter = [...this.#waiters.values()].find(({ replySlot }) => replySlot.connection.client.id === id);
    if (waiter === undefined) return false;

    waiter.untilMs = Number.NEGATIVE_INFINITY;
    waiter.error = error;

    // An attempt in progress may still succeed. The client is answered when its result is known.
    if (waiter.tried === undefined) this.#giveUp(waiter);
    return true;
  }

  get ids(): readonly ConnectionId[] {
    return Array.from(this.#waiters.values(), ({ replySlot }) => replySlot.connection.client.id);
  }

  /** Whether the client stays blocked after this reply to its command. */
  keepsBlocked(replySlot: ReplySlot, reply: Reply): boolean {
    const waiter = this.#waiters.get(replySlot.connection);
    const isNothing =
      reply.kind === 'done' && (reply.answer.kind === 'missing' || hasNoEntries(reply.answer, waiter?.retry));
    if (waiter === undefined) return isNothing && !replySlot.hasWaited && this.#begin(replySlot, reply.answer);

    const isServed = reply.kind === 'done' && (reply.answer.kind === 'popped' || reply.answer.kind === 'value');
    const served = isServed ? waiter.tried : undefined;
    waiter.tried = undefined;

    // If the key now holds another type, there is nothing to take from it.
    const isOther = isPop(replySlot) && reply.kind === 'done' && isWrongType(reply.answer);
    const goesOn = (isNothing || isOther) && waiter.untilMs > this.#host.nowMs;
    if (!goesOn && isNothing && waiter.retry !== undefined) {
      // The answer may name a key of another type, which is no error for a client that has waited.
      this.#giveUp(waiter);
      this.#serveNext(waiter);
      return true;
    }

    if (!goesOn && (isNothing || isOther)) replySlot.failure = waiter.error;
    if (!goesOn) this.#leave(waiter, served);
    else if (waiter.news.size > 0) this.#try(waiter);
    else this.#planReview(dueMsOf(waiter));

    return goesOn;
  }

  /**
   * Removes a client that has disconnected. If its command was in flight, the element may still be taken, as with any
   * command of such a client.
   */
  forget(connection: ReplyTarget): void {
    const waiter = this.#waiters.get(connection);
    if (waiter !== undefined) this.#leave(waiter);
  }

  /** Unblocks the clients whose timeout is over, and asks for changes again after a pause. */
  review(): void {
    this.#reviewMs = Number.POSITIVE_INFINITY;
    const now = this.#host.nowMs;
    for (const waiter of [...this.#waiters.values()]) {
      if (waiter.tried !== undefined || dueMsOf(waiter) > now) continue;
      if (waiter.untilMs <= now) this.#giveUp(waiter);
      else this.#register(waiter);
    }

    for (const awaitedKey of this.#awaitedKeys.values())
      if (awaitedKey.againMs !== undefined && awaitedKey.againMs <= now) this.#watch(awaitedKey);
    for (const waiter of this.#waiters.values()) if (waiter.tried === undefined) this.#planReview(dueMsOf(waiter));
    for (const { againMs } of this.#awaitedKeys.values()) if (againMs !== undefined) this.#planReview(againMs);
  }

  #begin(replySlot: ReplySlot, answer: Answer): boolean {
    const { plan } = replySlot;
    // A client that has ended its side of the stream does not block.
    if (plan.kind !== 'ask' || plan.waitMs === undefined || replySlot.connection.hasEnded) return false;

    const command = plan.command as Taking | StreamRead;
    const names = queuesOf(command);
    if (this.#waiters.size >= waitersMax || this.#awaitedKeys.size + names.size > awaitedKeysMax) {
      replySlot.failure = 'ERR too many blocked clients on this peer';
      return false;
    }

    const awaitedKeys = [...names].map(([name, key]) => this.#postOf(name, key, command.kind === 'readStreams'));
    const untilMs = this.#host.nowMs + plan.waitMs;
    const name = isStreamRead(command) ? undefined : this.#host.waiterName();
    const waiter: Waiter = {
      replySlot,
      awaitedKeys,
      untilMs,
      error: undefined,
      tried: undefined,
      registration: name === undefined ? undefined : new WaitRegistration(name, command as Taking, untilMs),
      retry: isStreamRead(command) ? retryOf(command, answer) : undefined,
      news: new Set(),
    };
    this.#waiters.set(replySlot.connection, waiter);
    replySlot.hasWaited = true;
    this.#register(waiter);
    for (const awaitedKey of awaitedKeys) awaitedKey.waiters.add(waiter);

    // If the key is being watched already, an element may have arrived since the command was executed.
    for (const awaitedKey of awaitedKeys) if (awaitedKey.place !== undefined) this.#serve(awaitedKey, [waiter]);
    for (const awaitedKey of awaitedKeys)
      if (!awaitedKey.isAsking && awaitedKey.againMs === undefined) this.#watch(awaitedKey);
    this.#planReview(dueMsOf(waiter));
    return true;
  }

  #register({ registration, awaitedKeys, replySlot }: Waiter): void {
    const keys = awaitedKeys.map(({ key }) => key);
    for (const command of registration?.renew(keys, this.#host.nowMs) ?? [])
      this.#host.send(command, replySlot.connection.client.id);
  }

  #postOf(name: string, key: Key, isShared: boolean): AwaitedKey {
    const known = this.#awaitedKeys.get(name);
    if (known !== undefined) return known;

    const awaitedKey: AwaitedKey = {
      name,
      key,
      waiters: new Set(),
      isShared,
      place: undefined,
      isAsking: false,
      againMs: undefined,
    };
    this.#awaitedKeys.set(name, awaitedKey);
    return awaitedKey;
  }

  /** Without a known position the answer comes at once and contains the current one. */
  #watch(awaitedKey: AwaitedKey): void {
    awaitedKey.isAsking = true;
    awaitedKey.againMs = undefined;

    const range = { from: awaitedKey.key, to: keyAfter(awaitedKey.key) };
    const waits = awaitedKey.place !== undefined;
    const sentMs = this.#host.nowMs;
    const command = {
      kind: 'changes',
      ...range,
      since: awaitedKey.place,
      rowsMax: awaitedRowsMax,
      bytesMax: awaitedBytesMax,
      waits,
      locks: false,
    } as const;
    this.#host.ask(command, (reply) => this.#onReply(awaitedKey, reply, sentMs));
  }

  #onReply(awaitedKey: AwaitedKey, reply: Reply, sentMs: number): void {
    awaitedKey.isAsking = false;
    if (awaitedKey.waiters.size === 0) {
      this.#awaitedKeys.delete(awaitedKey.name);
      return;
    }

    const answer = reply.kind === 'done' && reply.answer.kind === 'changes' ? reply.answer : undefined;
    const isNews =
      answer !== undefined && (awaitedKey.place === undefined || answer.missed || answer.changes.length > 0);
    awaitedKey.place = answer?.next ?? awaitedKey.place;

    // A cell that cannot hold more change feeds answers at once. An unreachable one does not answer.
    const isTooSoon = !isNews && this.#host.nowMs - sentMs < recheckMs;
    if (answer === undefined || isTooSoon) {
      awaitedKey.againMs = this.#host.nowMs + recheckMs;
      this.#planReview(awaitedKey.againMs);
    } else this.#watch(awaitedKey);

    if (isNews) this.#serve(awaitedKey);
  }

  /** Lets the client that has waited longest try. For a shared key all `readers` try. */
  #serve(awaitedKey: AwaitedKey, readers: Iterable<Waiter> = awaitedKey.waiters): void {
    const [first] = awaitedKey.waiters;
    if (first === undefined) return;
    for (const waiter of awaitedKey.isShared ? [...readers] : [first]) {
      waiter.news.add(awaitedKey);
      if (waiter.tried === undefined) this.#try(waiter);
    }
  }

  /** Lets the clients try that waited behind one that has left. */
  #serveNext({ awaitedKeys }: Waiter): void {
    for (const awaitedKey of awaitedKeys) this.#serve(awaitedKey, []);
  }

  /** Tries only the key that changed. The current contents of other keys must not interfere. Streams are all read again. */
  #try(waiter: Waiter): void {
    const [awaitedKey] = waiter.news;
    const { plan } = waiter.replySlot;
    if (awaitedKey === undefined || plan.kind !== 'ask') return;

    waiter.news.delete(awaitedKey);
    waiter.tried = awaitedKey;
    if (waiter.retry !== undefined) {
      waiter.news.clear();
      return this.#host.call(waiter.retry, waiter.replySlot);
    }

    const { key } = awaitedKey;
    const command = plan.command as Taking;
    const taking = command.kind === 'popFirst' ? { ...command, keys: [key] } : command;
    this.#host.call(waiter.registration?.attempt(key, taking, this.#host.nowMs) ?? taking, waiter.replySlot);
  }

  /** Tells the client that there was nothing to take. */
  #giveUp(waiter: Waiter): void {
    this.#end(waiter);
    waiter.replySlot.failure = waiter.error;
    this.#host.reply(waiter.replySlot, { kind: 'done', tag: 0, answer: { kind: 'missing' } });
  }

  /** Unblocks a client, and lets the next ones try. `served`: the key from which it took, where it is not registered any more. */
  #leave(waiter: Waiter, served?: AwaitedKey): void {
    this.#end(waiter, served);
    this.#serveNext(waiter);
  }

  #end(waiter: Waiter, served?: AwaitedKey): void {
    const { registration, replySlot } = waiter;
    this.#waiters.delete(replySlot.connection);
    for (const awaitedKey of waiter.awaitedKeys) {
      if (registration !== undefined && awaitedKey !== served)
        this.#host.send(registration.end(awaitedKey.key), replySlot.connection.client.id);
      awaitedKey.waiters.delete(waiter);
      if (awaitedKey.waiters.size === 0 && !awaitedKey.isAsking) this.#awaitedKeys.delete(awaitedKey.name);
    }
  }

  #planReview(atMs: number): void {
    if (atMs >= this.#reviewMs) return;
    this.#review?.cancel();
    this.#reviewMs = atMs;
    this.#review = this.#host.reviewAfter(Math.max(0, atMs - this.#host.nowMs));
  }
}

/** The keys of a command by the names of their queues. Clients of one queue wait for the same thing. */
function queuesOf(command: Taking | StreamRead): Map<string, Key> {
  if (command.kind === 'moveElement') return new Map([[`list ${command.key}`, command.key]]);
  if (command.kind === 'popFirst') return new Map(command.keys.map((key) => [`${command.of} ${key}`, key]));
  const of = command.kind === 'readGroup' ? `group ${command.group.length} ${command.group}` : 'stream';
  return new Map(command.sources.map(({ key }) => [`${of} ${key}`, key]));
}

/** When a client times out, or its registration must be renewed. */
function dueMsOf({ untilMs, registration }: Waiter): number {
  return Math.min(untilMs, registration?.renewMs ?? untilMs);
}

function isPop({ plan }: ReplySlot): boolean {
  return plan.kind === 'ask' && plan.command.kind === 'popFirst';
}

function isWrongType(answer: Answer): boolean {
  return answer.kind === 'error' && answer.problem === 'wrongType';
}
