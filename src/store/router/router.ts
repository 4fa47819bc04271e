import { type Bytes, encode, levelFor, must, parse, unreachable } from '../../foundation/base/index.ts';
import { type Context, component } from '../../foundation/component/index.ts';
import { Membership, PeerVersions } from '../../foundation/membership/index.ts';
import type { Address, World } from '../../foundation/world/index.ts';
import { cellHint, cellTopicPrefix, type LocalReads } from '../cell/index.ts';
import {
  type Answer,
  accessProtocol,
  type Command,
  command,
  isRead,
  isScript,
  type OperationResult,
  type RequestMessage,
  rangeOf,
  withSuccessChecks,
} from '../command/index.ts';
import type { ScriptRunner } from '../state/index.ts';
import { refuseCommand, refusePart } from './commandSize.ts';
import type { EventualFigures } from './eventualFigures.ts';
import { borderPatienceMs, callsBytesMax, callsMax, routerTickMs } from './limits.ts';
import { EventualWrites } from './ordering/eventualWrites.ts';
import {
  decodeResult,
  hasMoved,
  type Pending,
  pendingOf,
  refuse,
  replyFor,
  timedOut,
  unknownReply,
} from './pending.ts';
import { CallTimeouts } from './routing/callTimeouts.ts';
import { Dispatcher } from './routing/dispatcher.ts';
import { FollowerReadCalls } from './routing/followerReads.ts';
import { type Inherited, InternalCalls } from './routing/internalCalls.ts';
import { type KeySpace, userKeys } from './routing/keySpace.ts';
import { LeaderTracker } from './routing/leaderTracker.ts';
import { LockRetries } from './routing/lockRetries.ts';
import { MovedCalls } from './routing/movedCalls.ts';
import { ReadIndex } from './routing/readIndex.ts';
import { RequestBatch } from './routing/requestBatch.ts';
import { ResultFetches } from './routing/resultFetches.ts';
import type { Route } from './routing/route.ts';
import { Routes } from './routing/routes.ts';
import { SessionOpener } from './routing/sessionOpener.ts';
import { Runs } from './runs/runs.ts';
import { type Call, type Reply, type ReplyBody, replyTo, StorePort } from './storePort.ts';
import type { TransactionsHost } from './transactions/fanOut.ts';
import { Transactions } from './transactions/transactions.ts';
import { transactionsHostOf } from './transactions/transactionsHost.ts';

const ports = {
  provides: { access: StorePort },
  requires: { network: accessProtocol.port, membership: Membership },
} as const;
type Ports = Context<typeof ports.provides, typeof ports.requires>;

interface RouterInit {
  readonly world: World;
  readonly address: Address;
  /** Counters that the router updates. */
  readonly eventual: EventualFigures;
  /** Reads from the replicas of this peer. */
  readonly localReads: LocalReads;
  /** Runs scripts whose keys lie in several cells. */
  readonly scripts: ScriptRunner;
  /** Default: the keys of users. */
  readonly keySpace?: KeySpace;
}

/**
 * Sends calls to the leaders of their cells, and returns the answers. It batches the calls of a turn, follows leader
 * changes, and gives every write a unique name, so that a write is executed at most once, however often it is sent.
 */
export const Router = component('router', {
  ...ports,
  setup: (context, init: RouterInit) => void new RouterImpl(context, init),
});

/** Options of a call that the router makes itself. */
type Own = Parameters<typeof pendingOf>[4] & Inherited;

const ascending = (a: number, b: number): number => a - b;
const lateBehind = 'timed out waiting for earlier eventual writes. The command was not executed: try again';

class RouterImpl {
  readonly #context: Ports;
  readonly #world: World;
  readonly #localReads: LocalReads;
  readonly #keySpace: KeySpace;
  readonly #figures: EventualFigures;
  readonly #routes: Routes;
  readonly #dispatcher: Dispatcher;
  readonly #readIndex: ReadIndex;
  readonly #requestBatch: RequestBatch;
  readonly #leaderTracker: LeaderTracker;
  readonly #eventualWrites: EventualWrites;
  readonly #fetches: ResultFetches;
  readonly #lockRetries: LockRetries;
  readonly #movedCalls: MovedCalls;
  readonly #near: FollowerReadCalls;
  readonly #callTimeouts: CallTimeouts;
  readonly #sessionOpener: SessionOpener;
  readonly #transactions: Transactions;
  readonly #own: InternalCalls;
  readonly #versions = new PeerVersions();
  #waiting = 0;
  #waitingBytes = 0;
  #isTicking = false;

  constructor(context: Ports, { world, address, eventual, localReads, scripts, keySpace = userKeys }: RouterInit) {
    this.#keySpace = keySpace;
    this.#figures = eventual;
    this.#routes = new Routes(keySpace.whole);
    this.#context = context;
    this.#localReads = localReads;
    this.#world = world;
    this.#own = new InternalCalls((handler) => context.ref(handler));

    const send = (to: Address, message: RequestMessage): void => context.requires.network.emit.send({ to, message });
    const atTurnEnd = (run: () => void): void => context.atTurnEnd(run);
    this.#readIndex = new ReadIndex(world.clock, localReads, {
      onResult: (route, id, result, index) => this.#onReadResult(route, id, result, index),
      sendToLeader: (route, ids) => this.#requestBatch.send(route, [], ids),
    });
    this.#requestBatch = new RequestBatch(world, this.#readIndex, { send, atTurnEnd });
    this.#fetches = new ResultFetches(world.clock, send);
    this.#leaderTracker = new LeaderTracker(this.#routes, this.#requestBatch);
    this.#near = new FollowerReadCalls(world, address, {
      send,
      atTurnEnd,
      done: (pending, reply) => this.#reply(pending, reply),
      decline: (pending) => this.#dispatcher.resume(pending),
    });

    const after = (delayMs: number, run: () => void): void => void world.timer.after(delayMs, context.ref(run));
    const versions = this.#versions;
    context.requires.membership.on.hint((fact) => versions.learn(fact));
    this.#lockRetries = new LockRetries(this.#requestBatch, after, versions);
    this.#callTimeouts = new CallTimeouts({
      settle: (route, id, pending) => this.#finish(route, id, pending, pending.isRead ? 'refused' : 'unknown'),
      ask: (command, deadlineMs, then) => this.#ask(command, deadlineMs, then),
    });
    this.#sessionOpener = new SessionOpener(world, {
      ask: (route, command, timeoutMs, then) => this.#askFirst(route, command, timeoutMs, then),
      enqueue: (route, pending) => this.#enqueue(route, pending),
    });

    const asker = (own: Own): TransactionsHost['ask'] => {
      return (command, deadlineMs, then, storeEpoch) => this.#ask(command, deadlineMs, then, { ...own, storeEpoch });
    };
    const ask = asker({ isPart: true });
    const hostWith = (ask: TransactionsHost['ask']): TransactionsHost =>
      transactionsHostOf(world, this.#routes, versions, { address, after, atTurnEnd, ask });
    this.#transactions = new Transactions(hostWith(ask), hostWith(asker({})), scripts);
    this.#dispatcher = this.#makeDispatcher(hostWith(ask));
    this.#movedCalls = this.#makeMovedCalls();
    this.#eventualWrites = new EventualWrites(eventual, {
      replies: context.ref<Reply>((reply) => this.#eventualWrites.onDone(reply)),
      isFull: (command) => this.#routes.isFull(rangeOf(command)),
      dispatch: (pending) => this.#dispatcher.dispatch(pending),
      atTurnEnd,
      note: (text) => world.log.note('warn', 'store', text),
    });
    context.provides.access.on.call((call) =>
      this.#onCall(call.commit === undefined ? call : this.#allOrNothing(call)),
    );
    context.provides.access.on.cells(({ reply }) => reply.tell(this.#routes.cells));

    context.requires.membership.on.hint(({ topic, version, bytes }) => {
      if (topic.startsWith(cellTopicPrefix)) this.#learn(version, bytes);
    });

    context.requires.network.on.received(({ from, message }) => this.#receive(from, message));
  }

  #makeMovedCalls(): MovedCalls {
    return new MovedCalls(this.#requestBatch, {
      nowMs: () => this.#world.clock.monotonicMs(),
      forward: ({ call, deadlineMs, isPart }, avoidedCell, then) =>
        this.#ask(call.command, deadlineMs, then, { avoidedCell, isPart, storeEpoch: call.storeEpoch }),
      restart: (unsent) => this.#dispatcher.restart(unsent),
      finish: (route, id, pending, end) => this.#finish(route, id, pending, end),
    });
  }

  #makeDispatcher(host: TransactionsHost): Dispatcher {
    const { after, atTurnEnd } = host;
    return new Dispatcher(this.#routes, {
      runs: new Runs(host, this.#routes, this.#transactions.outcomes, (pending, reply) => this.#reply(pending, reply)),
      nowMs: () => host.nowMs,
      atTurnEnd,
      drop: (pending, reason) => this.#drop(pending, reason),
      send: (route, pending) => this.#enqueue(route, pending),
      refuse: (pending, reason) => this.#refuse(pending, reason),
      done: (pending, reply) => this.#reply(pending, reply),
      askPart: (whole, part, then) => this.#ask(part, whole.deadlineMs, then, whole.call),
      requestBorder: (at, done) =>
        after(0, () => this.#ask({ kind: 'border', at }, this.#world.clock.monotonicMs() + borderPatienceMs, done)),
      transact: (pending) => this.#transactions.begin(pending, (reply) => this.#reply(pending, reply)),
    });
  }

  /** TX-32. Older peers could not decode the checks. */
  #allOrNothing(call: Call): Call {
    const checked = this.#versions.level < levelFor.successChecks ? call.command : withSuccessChecks(call.command);

    return checked === call.command ? call : { ...call, command: checked, encoded: undefined };
  }

  #onCall(call: Call): void {
    this.#figures.calls++;
    const found = this.#readLocally(call);
    if (found !== undefined) return call.reply.tell({ kind: 'done', tag: call.tag, answer: found });

    const encoded = call.encoded ?? encode(command, call.command);
    const refused = refuseCommand(encoded.length);
    if (refused !== undefined) return call.reply.tell(replyTo(call.tag, refused));
    if (this.#waiting >= callsMax || this.#waitingBytes + encoded.length > callsBytesMax) {
      refuse(call, 'this peer has too many calls waiting. The command was not executed: try again later');
      return;
    }

    const pending = this.#track(this.#eventualWrites.take(call, encoded.length), encoded);
    if (!this.#eventualWrites.mustWait(pending)) this.#dispatcher.dispatch(pending);
    this.#keepTicking();
  }

  /** Answers from a cell that this peer leads, if no earlier call of the same client is in flight. */
  #readLocally({ command, connectionOrder: order }: Call): Answer | undefined {
    if (command.kind !== 'get' || !this.#eventualWrites.isEmpty || !this.#dispatcher.isIdle(order)) return undefined;
    return this.#localReads.replicaOf(this.#routes.cellAt(command.key))?.find(command);
  }

  #track(call: Call, encoded: Bytes, own?: Own): Pending {
    this.#waiting++;
    this.#waitingBytes += encoded.length;
    const deadlineMs = this.#world.clock.monotonicMs() + call.timeoutMs;
    return pendingOf(call, encoded, isRead(call.command), deadlineMs, own);
  }

  /** Refuses a call that was never sent. */
  #refuse(pending: Pending, reason: string): void {
    this.#reply(pending, { kind: 'refused', reason });
  }

  #reply(pending: Pending, reply: ReplyBody): void {
    this.#release(pending, reply.kind);
    pending.call.reply.tell(replyTo(pending.call.tag, reply, pending.heldMs));
  }

  #enqueue(route: Route, pending: Pending): void {
    if (this.#near.take(route, pending)) return;
    if (!pending.isRead && !this.#sessionOpener.isReady(route)) {
      route.unopened.push(pending);
      return;
    }
    this.#requestBatch.add(route, route.assignSequence(pending), pending.isRead);
  }

  /** Sends the first write of a session, which opens it. */
  #askFirst(route: Route, request: Command, timeoutMs: number, then: (reply: Reply) => void): void {
    const call = this.#own.make(request, timeoutMs, then);
    this.#requestBatch.add(route, route.assignSequence(this.#track(call, encode(command, request))), false);
    this.#keepTicking();
  }

  #learn(version: number, bytes: Bytes): void {
    const parsed = parse(cellHint, bytes);
    const hint = parsed.ok ? this.#keySpace.adapt(parsed.value) : undefined;
    if (hint === undefined) return;

    const { cell } = hint;
    const known = this.#routes.get(cell);
    if (known === undefined) {
      this.#routes.add(hint, version, this.#sessionOpener.nameFor(cell));
    } else if (version > known.version) {
      const before = known.target;
      known.learn(hint, version);
      if (known.target !== before) this.#requestBatch.sendAll(known);
    }

    for (const route of this.#routes.retire(hint, version)) this.#movedCalls.onMerged(route, hint, version);
    this.#dispatcher.learned();
  }

  #receive(from: string, message: RequestMessage): void {
    switch (message.kind) {
      case 'results':
        return this.#onWriteResults(from, message);
      case 'answers':
        return this.#onReadResults(from, message);
      case 'notLeader':
        return this.#leaderTracker.redirected(from, message);
      case 'leaderChanged':
        return this.#leaderTracker.leaderChanged(from, message);
      case 'cells':
        for (const { version, bytes } of message.hints) this.#learn(version, bytes);
        return;
      case 'nearAnswers':
        return this.#near.answered(from, message);
      case 'overdue':
        // The system's records are in one cell, so no transaction over several cells has keys there.
        if (this.#keySpace === userKeys) this.#transactions.overdue(message.names);
        return;
      case 'resultPart':
        return this.#fetches.onPart(message);
      case 'fetchPart':
      case 'forward':
      case 'read':
      case 'followerRead':
        return; // For the replicas of this peer, which listen on the same port.
      default:
        unreachable(message);
    }
  }

  #onWriteResults(leader: Address, message: RequestMessage & { kind: 'results' }): void {
    const route = this.#routes.find(message.cell, ({ session }) => session === message.session);
    if (route === undefined) return;

    route.answeredMs = this.#world.clock.monotonicMs();
    const early = new Set<number>();
    for (const { sequence, result } of message.results) {
      const pending = route.writes.get(sequence);
      const decoded = decodeResult(result);
      if (decoded.kind === 'held') {
        const onFetched = (result: Bytes) =>
          this.#onWriteResults(leader, { ...message, results: [{ sequence, result }] });
        this.#fetches.add({ ...decoded, holder: leader, route, id: sequence, pending, onFetched });
        continue;
      }

      if (pending === undefined || this.#fetches.has(pending)) continue;
      if (decoded.kind === 'unknownSession') return this.#sessionLost(route);
      if (decoded.kind === 'early') {
        // A write that waits for another cell or for a lock is sent again when that is done, and this one with it.
        if (!route.isKept(sequence)) for (const one of route.dependencies(sequence)) early.add(one);
        continue;
      }

      if (pending.isForwarded || this.#isDeferred(route, sequence, pending, decoded)) continue;

      this.#finish(route, sequence, pending, 'done');
      this.#transactions.resolve(replyFor(pending, decoded, route.session, sequence), pending.call.reply);
    }

    // The writes that these must follow were lost, or arrive after them. Sent together, they arrive in order.
    if (early.size > 0) this.#requestBatch.send(route, [...early].sort(ascending), []);
  }

  #onReadResults(leader: Address, message: RequestMessage & { kind: 'answers' }): void {
    const route = this.#routes.find(message.cell, ({ reader }) => reader === message.reader);
    if (route === undefined) return;

    route.answeredMs = this.#world.clock.monotonicMs();
    const { cell, index } = message;
    for (const { id, result: bytes } of message.answers) {
      const result = decodeResult(bytes);
      if (result.kind === 'held') {
        const onFetched = (whole: Bytes) => this.#onReadResult(route, id, decodeResult(whole), index);
        this.#fetches.add({ ...result, holder: leader, route, id, pending: route.reads.get(id), onFetched });
        continue;
      }

      const gets = route.reads.has(id) ? undefined : route.takeIndexBatch(id);
      if (gets === undefined) this.#onReadResult(route, id, result, index);
      else this.#readIndex.onAnswer(route, gets, { cell, leader, index, result });
    }
  }

  /** `index`: the log index of the state that was read. */
  #onReadResult(route: Route, id: number, result: OperationResult, index: number): void {
    const pending = route.reads.get(id);
    if (pending === undefined) return;
    if (pending.isMoved || route.orders.overtakes(pending.call.connectionOrder, id)) return;
    if (route.orders.isOlder(pending.call.connectionOrder, index))
      return this.#requestBatch.add(route, route.renumber(id, pending), true);
    if (this.#isDeferred(route, id, pending, result)) return;

    this.#finish(route, id, pending, 'done');
    pending.call.reply.tell(replyFor(pending, result, route.session, id));
  }

  /** Whether the operation was not executed: another cell has to execute it, or it is sent again shortly. */
  #isDeferred(route: Route, id: number, pending: Pending, result: OperationResult): boolean {
    if (hasMoved(result)) this.#movedCalls.add(route, id, pending);
    else if (result.kind === 'locked' || result.kind === 'reserved') {
      pending.obstacle = result;
      this.#addSources(pending);
      if (pending.call.command.kind === 'prepare') this.#transactions.isKept(pending.call.command);
      this.#lockRetries.add(route, id, pending);
    } else return false;
    return true;
  }

  /** A script is first sent without its sources. A leader that lacks one answers as for a lock. */
  #addSources(pending: Pending): void {
    if (!isScript(pending.call.command) || pending.lockRetries > 0) return;
    const whole = encode(command, pending.call.command);
    this.#waitingBytes += whole.length - pending.command.length;
    pending.command = whole;
  }

  /** Makes a call of the router itself, as part of an earlier one. */
  #ask(request: Command, deadlineMs: number, then: (reply: Reply) => void, own?: Own): void {
    const timeoutMs = deadlineMs - this.#world.clock.monotonicMs();
    const call = this.#own.make(request, timeoutMs, then, own);
    const encoded = encode(command, request);
    const refused = refusePart(encoded.length);
    if (refused !== undefined) return call.reply.tell(replyTo(call.tag, refused));

    this.#dispatcher.dispatch(this.#track(call, encoded, own));
    this.#keepTicking();
  }

  /** The cell has forgotten the session, and with it the outcomes of the writes in flight. */
  #sessionLost(route: Route): void {
    const { session } = route;
    for (const [sequence, pending] of route.resetSession(this.#sessionOpener.nameFor(route.hint.cell))) {
      this.#release(pending, 'unknown');
      if (pending.isForwarded) continue;
      if (pending.isMoved) refuse(pending.call, timedOut);
      else pending.call.reply.tell(unknownReply(pending, { session, sequence }));
    }
  }

  /** Runs while calls wait: gives up those whose timeout has passed, and resends those whose answer is overdue. */
  #tick(): void {
    this.#isTicking = false;
    const now = this.#world.clock.monotonicMs();
    this.#near.tick(now);
    this.#fetches.tick(now);
    for (const route of this.#routes) {
      if (route.isIdle) continue;
      this.#callTimeouts.expire(route, now);
      route.dropEndedIndexBatches();
      for (const pending of route.takeUnopened(now)) this.#refuse(pending, timedOut);
      this.#leaderTracker.retryOverdue(route, now);
      if (route.unopened.length > 0) this.#sessionOpener.isReady(route);
    }

    for (const pending of this.#eventualWrites.expire(now)) this.#drop(pending, lateBehind);
    this.#dispatcher.expire(now);
    this.#keepTicking();
  }

  #keepTicking(): void {
    if (this.#isTicking || this.#waiting === 0) return;
    this.#isTicking = true;
    this.#world.timer.after(
      routerTickMs,
      this.#context.ref(() => this.#tick()),
    );
  }

  #finish(route: Route, id: number, pending: Pending, end: Reply['kind']): void {
    (pending.isRead ? route.reads : route.writes).delete(id);

    const again = route.orders.end(pending.call.connectionOrder, id, pending.isRead);
    for (const read of again) {
      const overtaking = must(route.reads.get(read), 'TX-8: a finished read is sent again');
      this.#requestBatch.add(route, route.renumber(read, overtaking), true);
    }

    if (!pending.isRead) this.#movedCalls.afterWrite(route, pending, end);
    this.#release(pending, end);
  }

  #release(pending: Pending, end: Reply['kind']): void {
    this.#uncount(pending);
    this.#dispatcher.over(pending, end);
  }

  /** Refuses a call that its order has not started. */
  #drop(pending: Pending, reason: string): void {
    this.#uncount(pending);
    refuse(pending.call, reason);
  }

  #uncount(pending: Pending): void {
    this.#waiting--;
    this.#waitingBytes -= pending.command.length;
  }
}
