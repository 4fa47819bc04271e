import type { Bytes } from '../../../foundation/base/index.ts';
import { type Clock, patientClockOf, type Timeout } from '../../../foundation/world/index.ts';
import type { Answer, Command } from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import { rightsOf } from '../access/accessCheck.ts';
import { CallsInFlight } from '../calls/callsInFlight.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { commandTable } from '../commands/commandTable.ts';
import {
  loginBytesMax,
  outputBytesMax,
  pauseBytes,
  pipelinedPublishBytes,
  queryBytesMax,
  repliesBytesMax,
  requestsMax,
  unreadMessageBytesMax,
  writerBytesMax,
} from '../limits.ts';
import { type ClientCall, fail, otherPlanAfter } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { type Parsed, RequestParser } from '../protocol/requestParser.ts';
import { WordRequest } from '../protocol/wordRequest.ts';
import { Arrivals } from './arrivals.ts';
import { errorReplyFor } from './errorReply.ts';
import { BusyReplies, busyText, type ParsedCommand, Pushes, ReplySlot } from './replySlot.ts';
import { callOf, isBlocking, isOfBrowser, isOfKeys, needsAdmission } from './requestKinds.ts';
import { planRequest } from './requestPlanner.ts';
import { RequestWindow } from './requestWindow.ts';
import { SlowReaderCheck } from './slowReaderCheck.ts';

/** The services of the gateway that a connection needs. */
export interface ConnectionHost {
  /** Whether one more command may go to the store. If not, `proceed` of the connection is called when it may. */
  admits(connection: Connection): boolean;
  /** How long a command may wait for admission. */
  readonly waitMs: number;
  /** How many commands of one connection may wait for admission. The connection refuses the rest. */
  readonly share: number;
  /** Whether so few connections wait for admission that their wait counts only from their last admitted command. */
  readonly hasFewWaiting: boolean;
  /** Whether unread replies take so much memory that each connection may have only one command in progress. */
  readonly isSparing: boolean;
  readonly hasRoomForPoll: boolean;
  call(command: Command, replySlot: ReplySlot): void;
  callForLibrary(command: Command, call: ClientCall, replySlot: ReplySlot): void;
  /** Whether a blocking command keeps waiting and is answered later. */
  keeps(replySlot: ReplySlot, reply: Reply): boolean;
  write(connection: Connection, bytes: Bytes): void;
  pause(connection: Connection): void;
  resume(connection: Connection): void;
  /** `isCut`: the gateway closes the connection, not the client. */
  close(connection: Connection, isCut: boolean): void;
  /** Calls `then` after the delay, unless the gateway ends before. */
  after(delayMs: number, then: () => void): Timeout;
  waitForLevel(level: number, done: () => void): void;
  /** Flushes at the end of this turn, or in a later one. */
  flushAtTurnEnd(connection: Connection): void;
  flushLater(connection: Connection): void;
}

/**
 * The requests and replies of one client, in order. Pipelined commands go to the store together, which keeps their order.
 * Calls of the client library have no order: each takes its place among the replies when it is answered.
 */
export class Connection {
  readonly client: Client;
  readonly #commandContext: CommandContext;
  readonly #host: ConnectionHost;
  readonly #patientClock: Clock;
  readonly #parser = new RequestParser();
  readonly #arrivals = new Arrivals();
  /** Since when a command of this connection has been waiting for admission. */
  #deniedMs: number | undefined;
  readonly #replySlots: (ReplySlot | BusyReplies | Pushes)[] = [];
  /** A parsed request that may not start yet. */
  #waiting: ParsedCommand | undefined;
  /** Average size of a request on this connection. */
  #meanBytes = 0;
  /** If more bytes of requests than this are waiting for admission, the excess is refused. */
  #keptBytes = Number.POSITIVE_INFINITY;
  readonly #window = new RequestWindow();
  readonly #calls = new CallsInFlight();
  #isAlone = false;
  /** A request waits to be planned again. No later one is read meanwhile. */
  #isPostponed = false;
  #isPaused = false;
  /** The client broke the protocol. It gets the replies to its earlier requests, then the connection is closed. */
  #isEnding = false;
  /** The client has sent its last byte. It gets the replies to its requests, then the connection is closed. */
  #hasEnded = false;
  /** Bytes of replies that wait for an earlier reply, or for the client to read. */
  #heldBytes = 0;
  readonly #reading: SlowReaderCheck;
  readonly #timeouts = new Set<Timeout>();
  isClosed = false;
  /** The bytes of requests, and below those of replies, that the gateway has counted for this connection. */
  countedBytes = 0;
  countedReplyBytes = 0;

  constructor(client: Client, commandContext: CommandContext, host: ConnectionHost) {
    this.client = client;
    this.#commandContext = commandContext;
    this.#host = host;
    this.#patientClock = patientClockOf(commandContext.world);
    const cut = (): void => host.close(this, true);
    this.#reading = new SlowReaderCheck({ after: (delayMs, then) => this.after(delayMs, then), cut });
  }

  get user(): string {
    return this.client.user;
  }

  /** Bytes that were received and are not parsed yet. */
  get waitingBytes(): number {
    return this.#parser.waitingBytes;
  }

  /** Bytes of replies that the client has not read. */
  get replyBytes(): number {
    return this.#heldBytes + this.#reading.waitingBytes;
  }

  get meanReplyBytes(): number {
    return this.#window.meanReplyBytes;
  }

  receive(chunk: Bytes): void {
    if (this.#isEnding || this.isClosed) return;

    const { world, figures, users } = this.#commandContext;
    this.client.lastRequestMs = world.clock.monotonicMs();
    figures.commandRate.sample(this.client.lastRequestMs, figures.commands);
    this.#arrivals.add(chunk.length, this.#patientClock.monotonicMs());
    this.#parser.add(chunk);
    this.proceed();

    const isStranger = users !== undefined && rightsOf(this.client, users) === undefined;
    if (this.#parser.waitingBytes > (isStranger ? loginBytesMax : queryBytesMax)) this.#host.close(this, true);
  }

  /** The connection is closed, by either side. */
  onClosed(): void {
    this.isClosed = true;

    for (const timeout of this.#timeouts) timeout.cancel();
    this.#timeouts.clear();
  }

  /** Calls `then` after the delay, unless the connection is closed before. A timer would keep its buffers in memory. */
  after(delayMs: number, then: () => void): void {
    if (this.isClosed) return;

    const timeout = this.#host.after(delayMs, () => {
      this.#timeouts.delete(timeout);
      then();
    });

    this.#timeouts.add(timeout);
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  end(): void {
    this.#hasEnded = true;
    this.proceed();
  }

  onReply(replySlot: ReplySlot, reply: Reply): void {
    if (this.isClosed) return;

    const call = callOf(replySlot);
    if (call !== undefined) return this.#endCall(call, replySlot, reply);
    if (replySlot.plan.kind === 'ask' && replySlot.plan.waitMs !== undefined && this.#host.keeps(replySlot, reply))
      return;

    const other = otherPlanAfter(reply, replySlot.plan);
    if (other !== undefined) {
      replySlot.plan = other;
      return this.#host.call(other.command, replySlot);
    }

    if (reply.kind === 'done' && replySlot.plan.kind === 'ask') {
      const next = replySlot.plan.next?.(reply.answer);
      if (next !== undefined) return this.#host.call(next, replySlot);
      replySlot.answer = reply.answer;
    } else {
      replySlot.failure = errorReplyFor(reply, this.user, this.#commandContext.users?.signer);
      this.#commandContext.figures.errors++;
    }

    this.#window.leave(replySlot);
    const { plan, answer } = replySlot;
    if (plan.kind === 'ask' && plan.afterAnswer !== undefined && answer !== undefined) {
      // An answer that is set would be rendered early.
      replySlot.answer = undefined;
      plan.afterAnswer(answer, () => this.#finish(replySlot, answer));
    } else this.#finish(replySlot, answer);
  }

  #finish(replySlot: ReplySlot, answer: Answer | undefined): void {
    replySlot.answer = answer;
    replySlot.isReady = true;
    this.#host.flushAtTurnEnd(this);
  }

  /** Queues a message of a subscription behind the replies so far. It overtakes a command that is blocked. */
  push(message: Bytes): void {
    const blocked = this.#replySlots.findIndex(isBlocking);
    const place = blocked < 0 ? this.#replySlots.length : blocked;
    const last = this.#replySlots[place - 1];
    const pushes = last instanceof Pushes ? last : new Pushes();
    if (pushes !== last) this.#replySlots.splice(place, 0, pushes);
    pushes.messages.push(message);
    this.#heldBytes += message.length;
    if (this.replyBytes > unreadMessageBytesMax) this.#host.close(this, true);
    else this.#host.flushAtTurnEnd(this);
  }

  #beginCall(command: Command, call: ClientCall, replySlot: ReplySlot): void {
    const isRefused = call.callClass === 'poll' && !(this.#calls.hasRoomForPoll && this.#host.hasRoomForPoll);
    if (isRefused) return this.#failCall(call, { kind: 'refused', tag: 0, reason: 'too many watches' });
    this.#calls.enter(call.callClass, replySlot.size);
    if (call.callClass === 'read') this.#window.enter(replySlot.size);
    this.#host.callForLibrary(command, call, replySlot);
  }

  #endCall(call: ClientCall, replySlot: ReplySlot, reply: Reply): void {
    this.#calls.leave(call.callClass, replySlot.size);
    if (call.callClass === 'read') this.#window.leave(replySlot);
    if (reply.kind !== 'done') return this.#failCall(call, reply);

    replySlot.answer = reply.answer;
    replySlot.isReady = true;
    this.#replySlots.push(replySlot);
    this.#host.flushAtTurnEnd(this);
  }

  #failCall(call: ClientCall, failure: Parameters<ClientCall['planFailure']>[0]): void {
    this.#commandContext.figures.errors++;
    this.#begin({ plan: call.planFailure(failure), size: 0, isExclusive: false, sentMs: 0 });
  }

  /** The number of requests whose reply is not sent yet, without requests for changes that wait. */
  get #unanswered(): number {
    return this.#replySlots.length + this.#calls.count;
  }

  /** Called when more commands may be admitted, or when some have waited too long. */
  proceed(): void {
    if (this.isClosed) return;
    this.#startRequests();
    this.#parser.release();
  }

  congested(waitingBytes: number): void {
    this.#reading.congested(waitingBytes);
    if (waitingBytes > outputBytesMax) this.#host.close(this, true);
  }

  drained(): void {
    this.#reading.drained();
    this.#host.flushAtTurnEnd(this);
  }

  /** Sends the replies that are ready, in order, then continues with the requests that arrived meanwhile. */
  flush(writer: ReplyWriter): void {
    if (this.isClosed || this.#sendLonePush()) return;

    writer.reset(this.client.protocol);
    while (!this.#reading.isCongested && !this.client.isClosing && this.#replySlots[0]?.isReady) {
      if (writer.length > writerBytesMax) {
        this.#host.flushLater(this);
        break;
      }
      this.#say(writer, this.#replySlots.shift()!);
    }

    if (writer.length > 0) this.#host.write(this, writer.takeOutbound());
    this.#renderEarly(writer);

    const isDone = this.#isEnding && this.#unanswered === 0 && this.#waiting === undefined;
    if (isDone || this.client.isClosing) this.#host.close(this, !this.client.isClosing);
    else this.proceed();
  }

  /** The usual case of a subscriber: one message and nothing else. Its bytes are shared with the other subscribers. */
  #sendLonePush(): boolean {
    const [slot] = this.#replySlots;
    if (!(slot instanceof Pushes) || this.#replySlots.length > 1 || slot.messages.length > 1) return false;

    const isIdle = this.#waiting === undefined && this.#parser.waitingBytes === 0 && !this.#isEnding && !this.#hasEnded;
    if (!isIdle || this.#reading.isCongested || this.client.isClosing) return false;

    this.#replySlots.pop();
    this.#heldBytes -= slot.messages[0]!.length;
    this.#host.write(this, slot.messages[0]!);
    return true;
  }

  #sayPushes(writer: ReplyWriter, { messages }: Pushes): void {
    writer.isSilent = false;
    for (const message of messages) {
      this.#heldBytes -= message.length;
      if (message.length <= pipelinedPublishBytes) {
        writer.raw(message);
        continue;
      }

      if (writer.length > 0) this.#host.write(this, writer.takeOutbound());
      writer.reset(this.client.protocol);
      this.#host.write(this, message);
    }
  }

  #say(writer: ReplyWriter, replySlot: ReplySlot | BusyReplies | Pushes): void {
    if (replySlot instanceof Pushes) return this.#sayPushes(writer, replySlot);
    if (replySlot instanceof BusyReplies) {
      writer.isSilent = false;
      replySlot.say(writer, this.client.repliesToSend(replySlot.count));
      return;
    }

    writer.isSilent = this.client.repliesToSend(1) === 0;
    if (replySlot.isAlone) this.#isAlone = false;

    const before = writer.renderedBytes;
    if (replySlot.reply === undefined) {
      this.#render(writer, replySlot);
    } else {
      this.#heldBytes -= replySlot.reply.length;
      writer.raw(replySlot.reply);
    }

    // Suppressed replies count too: they took memory until now.
    if (replySlot.plan.kind === 'ask') this.#window.onReply(writer.renderedBytes - before);
  }

  #render(writer: ReplyWriter, { plan, answer, failure, name, tookMs, excerpt, storeMs }: ReplySlot): void {
    writer.lastError = undefined;
    if (failure !== undefined) writer.error(failure);
    else if (plan.kind === 'say') plan.say(writer);
    else if (plan.kind === 'fail') writer.error(plan.error);
    else if (answer !== undefined) plan.renderReply(writer, answer);

    if (excerpt !== undefined) this.#commandContext.slowLog.onReply(excerpt, this.client, storeMs);

    const { commandStatistics } = this.#commandContext.figures;
    commandStatistics.onReply(name, tookMs, writer.lastError, plan.kind === 'fail' && plan.abortsTransaction === true);
    if (answer !== undefined && (name === 'get' || name === 'mget')) commandStatistics.onLookup(answer);
  }

  /**
   * Renders answers that must wait for an earlier reply. An answer may be a small part of a large message, which it
   * would keep in memory. If much is held already, the others stay as they are, because those are large themselves. A
   * client that reads gets all of them. One that does not read is disconnected.
   */
  #renderEarly(writer: ReplyWriter): void {
    for (const replySlot of this.#replySlots) {
      if (this.#heldBytes > repliesBytesMax) return this.#reading.begin();
      if (!(replySlot instanceof ReplySlot) || replySlot.answer === undefined || replySlot.reply !== undefined)
        continue;

      writer.reset(this.client.protocol);
      this.#render(writer, replySlot);
      replySlot.reply = writer.take();
      replySlot.answer = undefined;
      this.#heldBytes += replySlot.reply.length;
    }
  }

  /** Starts as many requests as may be in progress. */
  #startRequests(): void {
    let isBlocked = true;
    this.#keptBytes = this.#deniedMs === undefined ? Number.POSITIVE_INFINITY : this.#host.share * this.#meanBytes;
    while (this.#mayTake()) {
      if (this.#waiting === undefined && this.#isFlooded) this.#rejectExcess();
      const parsedCommand = this.#waiting ?? (this.#isPostponed ? undefined : this.#take());
      if (parsedCommand === undefined) {
        isBlocked = this.#isPostponed;
        this.#deniedMs = undefined;
        break;
      }

      this.#waiting = undefined;
      if (this.#isLate(parsedCommand)) {
        this.#rejectLate(parsedCommand);
        continue;
      }

      const isBehindOwn = this.#isBehindOwn(parsedCommand);
      if (isBehindOwn) this.#deniedMs = undefined;
      if (isBehindOwn || !this.#isAdmitted(parsedCommand)) {
        this.#waiting = parsedCommand;
        break;
      }

      this.#begin(parsedCommand);
    }

    // A request that waits for its own client to read, or for an exclusive command of it, does not wait for admission.
    if (this.#isAlone || this.#reading.isCongested) this.#deniedMs = undefined;
    this.#updateBackpressure(isBlocked);
    if (this.#hasEnded && !isBlocked && this.#unanswered === 0) this.#host.close(this, false);
  }

  #isBehindOwn({ isExclusive, plan }: ParsedCommand): boolean {
    if (isExclusive) return this.#replySlots.length > 0;
    // PUB-4
    return plan.kind === 'say' && plan.prepare !== undefined && !this.#window.isEmpty;
  }

  #mayTake(): boolean {
    if (this.#waiting === undefined && this.#isEnding) return false;
    if (this.#isAlone || this.#isPostponed || this.#reading.isCongested || this.client.isClosing) return false;
    if (this.#unanswered > 0 && this.#host.isSparing) return false;
    return this.#replySlots.length < requestsMax && this.#window.hasRoom && this.#calls.hasRoom;
  }

  #isAdmitted(parsedCommand: ParsedCommand): boolean {
    if (!needsAdmission(parsedCommand)) return true;

    const isAdmitted = this.#host.admits(this);
    if (!isAdmitted) this.#deniedMs ??= this.#patientClock.monotonicMs();
    else if (this.#deniedMs !== undefined && this.#host.hasFewWaiting) this.#deniedMs = undefined;
    return isAdmitted;
  }

  /**
   * Whether a command has waited too long for admission. Waiting for earlier commands of the same client does not
   * count.
   */
  #isLate(parsedCommand: ParsedCommand): boolean {
    if (this.#deniedMs === undefined || !needsAdmission(parsedCommand)) return false;
    return this.#isFlooded || this.#waitedMs(parsedCommand) > this.#host.waitMs;
  }

  #waitedMs({ sentMs }: ParsedCommand): number {
    if (this.#deniedMs === undefined) return 0;
    return this.#patientClock.monotonicMs() - Math.max(sentMs, this.#deniedMs);
  }

  /** Whether more requests wait for admission than can be executed in time. */
  get #isFlooded(): boolean {
    return this.#parser.waitingBytes > this.#keptBytes;
  }

  /**
   * Refuses the excess requests, as cheaply as possible. The oldest go first, because the later ones have more time
   * left.
   */
  #rejectExcess(): void {
    while (this.#isFlooded && this.client.transaction === undefined && this.#replySlots.length < requestsMax) {
      const parsed = this.#parser.next();
      if (parsed === undefined) return;

      const entry = 'error' in parsed ? undefined : commandTable.get(parsed.word(0));
      if (entry === undefined || !isOfKeys(entry)) {
        this.#waiting = this.#takenOf(parsed);
        return;
      }

      const { room } = this.#rejectBusy(1);
      const alike = this.#parser.skipAlike(this.#keptBytes, room);
      if (alike > 0) this.#rejectBusy(alike);
      this.#commandContext.figures.commands += 1 + alike;
    }
  }

  #rejectLate(parsedCommand: ParsedCommand): void {
    const call = callOf(parsedCommand);
    if (call === undefined) {
      this.#rejectBusy(1);
      return;
    }
    this.#commandContext.figures.busy++;
    this.#failCall(call, { kind: 'refused', tag: 0, reason: busyText });
  }

  /**
   * Refuses commands that never reached the store. They were not executed, so the client can safely retry. The last
   * `BusyReplies` must have room for `count` more.
   */
  #rejectBusy(count: number): BusyReplies {
    this.#commandContext.figures.busy += count;
    this.#commandContext.figures.errors += count;

    const last = this.#replySlots.at(-1);
    const busyReplies = last instanceof BusyReplies && last.room >= count ? last : new BusyReplies();
    if (busyReplies !== last) this.#replySlots.push(busyReplies);
    busyReplies.count += count;

    // If earlier commands are still with the store, the reply is sent after theirs.
    if (this.#replySlots[0]!.isReady) this.#host.flushAtTurnEnd(this);
    return busyReplies;
  }

  #begin(parsedCommand: ParsedCommand): void {
    const replySlot = new ReplySlot(this, parsedCommand, this.#waitedMs(parsedCommand));
    const { plan } = parsedCommand;
    if (plan.kind === 'ask' && plan.call !== undefined) return this.#beginCall(plan.command, plan.call, replySlot);

    this.#replySlots.push(replySlot);
    if (parsedCommand.isExclusive) this.#isAlone = true;
    if (plan.kind === 'say' && plan.prepare !== undefined)
      return plan.prepare(() => this.#finish(replySlot, undefined));

    const delayMs = plan.kind === 'say' ? undefined : plan.delayMs;
    if (delayMs === undefined || delayMs === 0) return this.#run(parsedCommand, replySlot);

    replySlot.isReady = false;
    this.after(delayMs, () => {
      replySlot.isReady = parsedCommand.plan.kind !== 'ask';
      this.#run(parsedCommand, replySlot);
    });
  }

  #run(parsedCommand: ParsedCommand, replySlot: ReplySlot): void {
    if (parsedCommand.plan.kind !== 'ask') {
      if (parsedCommand.plan.kind === 'fail') this.#commandContext.figures.errors++;
      this.#host.flushAtTurnEnd(this);
      return;
    }
    this.#window.enter(parsedCommand.size);
    this.#host.call(parsedCommand.plan.command, replySlot);
  }

  #take(): ParsedCommand | undefined {
    const before = this.#parser.waitingBytes;
    const parsed = this.#parser.next();
    if (parsed === undefined) return undefined;
    const bytes = before - this.#parser.waitingBytes;
    this.#meanBytes += (bytes - this.#meanBytes) / (this.#meanBytes === 0 ? 1 : 8);
    return this.#takenOf(parsed);
  }

  #takenOf(parsed: Exclude<Parsed, undefined>): ParsedCommand | undefined {
    if ('error' in parsed) {
      this.#isEnding = true;
      return { plan: fail(`ERR ${parsed.error}`), size: 0, isExclusive: false, sentMs: 0 };
    }
    this.#commandContext.figures.commands++;
    return this.#planRequest(parsed, this.#arrivals.take(this.#parser.waitingBytes));
  }

  #planRequest(request: Request, sentMs: number): ParsedCommand | undefined {
    const planned = planRequest(request, sentMs, this.client, this.#commandContext);
    if ('plan' in planned)
      return planned.plan.kind === 'fail' && isOfBrowser(request) ? this.#refuseBrowser() : planned;

    const copy = new WordRequest(request.keys(0));
    const resume = (): void => {
      if (this.isClosed) return;
      this.client.hasWaited = !('isPause' in planned);
      this.#isPostponed = false;
      this.#waiting = this.#planRequest(copy, this.#patientClock.monotonicMs());
      this.client.hasWaited = false;
      this.proceed();
    };

    this.#isPostponed = true;
    if ('wait' in planned) planned.wait(resume);
    else this.#host.waitForLevel(planned.level, resume);
    return undefined;
  }

  /**
   * A web page made a browser connect to this port. Lines of its HTTP request that look like commands must not be
   * executed.
   */
  #refuseBrowser(): undefined {
    this.#isEnding = true;
    this.#commandContext.world.log.note('warn', 'gateway', () => `${this.client.remote} speaks HTTP: disconnected`);
    this.#host.flushAtTurnEnd(this);
    return undefined;
  }

  /** Stops reading from a client while its requests are blocked. */
  #updateBackpressure(isBlocked: boolean): void {
    // Many clients write everything before they read a reply. If reading stopped early, those would wait for ever.
    const enoughBytes = this.#reading.isCongested ? queryBytesMax / 2 : pauseBytes;
    const mustPause = isBlocked && this.#parser.waitingBytes > enoughBytes;
    if (mustPause === this.#isPaused) return;
    this.#isPaused = mustPause;
    if (mustPause) this.#host.pause(this);
    else this.#host.resume(this);
  }
}
