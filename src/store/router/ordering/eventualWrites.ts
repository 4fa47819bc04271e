import { IntMap, type Key, must } from '../../../foundation/base/index.ts';
import type { Ref } from '../../../foundation/component/index.ts';
import { type Answer, type Command, footprintOf, rangesOf } from '../../command/index.ts';
import { keyBytesMax, valueBytesMax } from '../../state/index.ts';
import type { EventualFigures } from '../eventualFigures.ts';
import { eventualPatienceMs, owedBytesMax, owedMax } from '../limits.ts';
import { type Pending, timedOut } from '../pending.ts';
import type { Call, Reply } from '../storePort.ts';
import { EventualWriteChain } from './eventualWriteChain.ts';

/** The services of the router that eventual writes need. */
interface EventualWritesHost {
  /** Receives the replies to the writes that are sent from here. */
  readonly replies: Ref<Reply>;
  /** Whether the cell of the command is known to accept no writes. */
  isFull(command: Command): boolean;
  /** Sends a call that has waited. */
  dispatch(pending: Pending): void;
  atTurnEnd(run: () => void): void;
  /** Logs a message for people, about lost writes. */
  note(text: () => string): void;
}

interface Owed {
  readonly places: readonly Place[];
  readonly bytes: number;
}

/** The chain with the eventual writes of all programs: calls on several keys wait there. */
const programs = 0;
type Place = Key | typeof programs;

/**
 * Eventual writes are answered as soon as this peer has taken them, which is then responsible for them. Each one is
 * sent like any other write, once, under one name, with its own timeout (TX-23). No later call of the same client
 * through this peer overtakes them (TX-24): the calls of a connection keep their order anyway. For programs, every
 * call that names the key waits here.
 */
export class EventualWrites {
  readonly #host: EventualWritesHost;
  readonly #figures: EventualFigures;
  readonly #owed = new IntMap<Owed>();
  /** By the key that a program wrote. */
  readonly #eventualWriteChains = new Map<Place, EventualWriteChain>();
  #owedBytes = 0;
  #lastTicket = 0;
  /** Lost writes in this turn. */
  #losses = 0;
  /** Orders of connections are positive, so these are negative. */
  #lastOrder = 0;

  constructor(figures: EventualFigures, host: EventualWritesHost) {
    this.#figures = figures;
    this.#host = host;
  }

  /**
   * Takes a call and returns the one to send. An eventual write is answered at once, and continues as a call of this
   * class.
   */
  take(call: Call, bytes: number): Call {
    const { command, connectionOrder: order } = call;
    const key = call.isEventual ? eventualKey(command) : undefined;
    // At the limit a write is answered when it is executed, like any other: that slows down a client that sends too
    // much.
    const isFull = this.#owed.size >= owedMax || this.#owedBytes + bytes > owedBytesMax;
    if (key === undefined || isFull || this.#host.isFull(command)) return call;

    const ticket = ++this.#lastTicket;
    const places: Place[] = order === 0 ? [key, programs] : [];
    for (const place of places) this.#strandAt(place).add(ticket);
    this.#owed.set(ticket, { places, bytes });
    this.#owedBytes += bytes;
    this.#figures.taken++;
    this.#figures.owed = this.#owed.size;
    call.reply.tell({ kind: 'done', tag: call.tag, answer: answerTo(command) });

    const own = order === 0 ? this.#strandAt(key).order : order;
    return {
      command,
      timeoutMs: eventualPatienceMs,
      reply: this.#host.replies,
      tag: ticket,
      connectionOrder: own,
      isOrderedByKey: call.isOrderedByKey,
      isAcknowledged: true,
      storeEpoch: call.storeEpoch,
    };
  }

  /** Whether no eventual write is pending. */
  get isEmpty(): boolean {
    return this.#owed.size === 0;
  }

  /** Whether the call must wait for pending writes: then it is sent after them. */
  mustWait(pending: Pending): boolean {
    if (this.#owed.size === 0 || pending.call.reply === this.#host.replies) return false;
    const place = placeOf(pending);
    const eventualWriteChain = place === undefined ? undefined : this.#eventualWriteChains.get(place);
    if (!eventualWriteChain?.isOpen) return false;
    eventualWriteChain.wait(pending, this.#lastTicket);
    return true;
  }

  /** Handles the reply to a pending write. */
  onDone(reply: Reply): void {
    const { places, bytes } = must(this.#owed.get(reply.tag), 'TX-23: an eventual write was done twice');
    this.#owed.delete(reply.tag);
    this.#owedBytes -= bytes;
    this.#figures.owed = this.#owed.size;

    const reason = lossIn(reply);
    if (reason !== undefined) this.#lose(reason);
    for (const place of places) this.#end(place, reply.tag);
  }

  /** Removes the calls whose timeout has passed. */
  expire(nowMs: number): readonly Pending[] {
    return [...this.#eventualWriteChains.values()].flatMap((eventualWriteChain) => eventualWriteChain.expire(nowMs));
  }

  /** Reported once a turn: a cell that accepts no writes loses all that are pending for it. */
  #lose(reason: string): void {
    this.#figures.lost++;
    if (this.#losses++ > 0) return;
    this.#host.atTurnEnd(() => {
      const count = this.#losses;
      this.#losses = 0;
      this.#host.note(() => `eventual writes that were already acknowledged are lost: ${count} (${reason})`);
    });
  }

  #end(place: Place, ticket: number): void {
    const eventualWriteChain = must(
      this.#eventualWriteChains.get(place),
      'TX-24: calls that wait for an eventual write were lost',
    );
    const free = eventualWriteChain.end(ticket);
    if (eventualWriteChain.isOver) this.#eventualWriteChains.delete(place);
    for (const pending of free) this.#host.dispatch(pending);
  }

  #strandAt(place: Place): EventualWriteChain {
    const known = this.#eventualWriteChains.get(place);
    if (known !== undefined) return known;
    const eventualWriteChain = new EventualWriteChain(typeof place === 'number' ? place : --this.#lastOrder);
    this.#eventualWriteChains.set(place, eventualWriteChain);
    return eventualWriteChain;
  }
}

/** The key of a write that may be answered before it is executed: its answer does not depend on the data. */
function eventualKey(command: Command): Key | undefined {
  const key = command.kind === 'put' ? command.key : command.kind === 'delete' ? command.keys[0] : undefined;
  if (key === undefined || key.length > keyBytesMax) return undefined;
  if (command.kind === 'delete') return command.keys.length === 1 ? key : undefined;
  if (command.kind !== 'put' || command.value.length > valueBytesMax) return undefined;
  return command.when.kind === 'always' && !command.returnPrevious ? key : undefined;
}

/** Assumes success, and that a deleted key existed, because nothing was read. */
function answerTo({ kind }: Command): Answer {
  return kind === 'delete' ? { kind: 'integer', value: 1 } : { kind: 'ok', version: 0 };
}

/** The chain of writes for which a call must wait. */
function placeOf({ call: { command, connectionOrder: order, maxStalenessMs }, isRead }: Pending): Place | undefined {
  if (isRead && maxStalenessMs !== undefined) return undefined;
  if (order !== 0) return undefined;
  const { reads, writes, ranges, clears } = footprintOf(command);
  const isOfOne = reads.length + writes.length === 1 && ranges.length === 0 && !clears;
  if (isOfOne) return reads[0] ?? writes[0];
  return rangesOf({ reads, writes, ranges, clears }).length === 0 ? undefined : programs;
}

/** Why a write counts as lost; undefined if it was executed. */
function lossIn(reply: Reply): string | undefined {
  if (reply.kind === 'unknown' || (reply.kind === 'refused' && reply.reason === timedOut))
    return 'no leader accepted them in time';
  if (reply.kind === 'refused') return reply.reason;
  return reply.answer.kind === 'error' ? reply.answer.text : undefined;
}
