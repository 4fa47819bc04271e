import { failure, type Key, type Result, success } from '../../../../../foundation/base/index.ts';
import type { Work } from '../../../../../store/command/index.ts';
import { CallError, checkSize } from '../callError.ts';
import type { Call } from '../caller.ts';
import { type Address, digestOf, labelOf } from '../keys.ts';
import { effectBytesMax, effectsMax, timerBytesMax, timersMax, valueBytesMax } from '../limits.ts';
import { failed, type Outcome, type Probe } from '../messages.ts';
import type { Memory } from '../program.ts';
import type { StoredEvent, StoredMessage, Timer } from '../storedValues.ts';
import type { ActivationHost } from './activationHost.ts';

/** The handler that a turn runs. */
export interface Invocation {
  /** The same each time that this call, message or timer is run. */
  readonly id: string;
  readonly isRepeated: boolean;
  readonly kind: 'call' | 'timer';
  readonly handler: string;
  /** The encoded list of arguments. */
  readonly args: string;
}

export interface TurnHost {
  /** Calls `run` when the earlier turns are committed, and the component is known to be current. */
  afterCommit(run: () => void): void;
  /** Gets the result of the handler, or what it has thrown. */
  onTurnEnd(turn: Turn, result: Result<unknown, unknown>): void;
}

export interface OutgoingMessage {
  readonly lane: Key;
  readonly message: StoredMessage;
}

/** The calls that a handler makes. */
interface NestedCalls {
  /** How many it has made, by a hash of their target and arguments. */
  readonly counts: Map<string, number>;
  readonly tags: Set<number>;
  readonly probes: Set<string>;
}

const effectOverheadBytes = 128;

/** One run of a handler. It collects the effects, which are committed together or not at all (CALL-3). */
export class Turn {
  readonly invocation: Invocation;
  readonly memory: Memory;
  readonly messages: OutgoingMessage[] = [];
  readonly events: StoredEvent[] = [];
  timers: readonly Timer[];
  /** Its reads and writes of other keys. */
  work: Work | undefined;
  isDeleted = false;
  effectBytes = 0;
  readonly #range: ActivationHost;
  readonly #owner: TurnHost;
  #effects = 0;
  #hasEnded = false;
  #isAborted = false;
  #isConfirmed = false;
  #unconfirmed: (() => void)[] | undefined;
  #abortHook: (() => void) | undefined;
  #nested: NestedCalls | undefined;

  constructor(range: ActivationHost, owner: TurnHost, invocation: Invocation, memory: Memory, timers: Turn['timers']) {
    this.#range = range;
    this.#owner = owner;
    this.invocation = invocation;
    this.memory = memory;
    this.timers = timers;
  }

  get address(): Address {
    return { type: this.#range.type.name, name: this.memory.name };
  }

  /** Whether the handler has returned or thrown. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Whether it has timed out, or is run again elsewhere. Nothing that it does counts any more. */
  get isAborted(): boolean {
    return this.#isAborted;
  }

  get hasCalled(): boolean {
    return this.#nested !== undefined;
  }

  send(to: Address, method: string, values: readonly unknown[]): void {
    const from = this.memory.name;
    const args = this.#encode(values, 'message');
    const lane = this.#range.keys.lane(from, to);
    this.#range.outbox.checkRoom(lane, to);

    this.countEffect(args.length + from.length + to.name.length);
    this.messages.push({ lane, message: { kind: 'message', from, to, method, args } });
  }

  emit(event: string, value: unknown): void {
    const payload = this.#encode(value, 'event');
    this.countEffect(payload.length);
    this.events.push({ event, payload });
  }

  /** Replaces the timer with this handler and id. */
  setTimer(handler: string, id: string, atMs: number, value: unknown): void {
    this.checkOpen();
    const data = this.#encode([value], 'timer');
    const stamp = this.#range.nextStamp();
    const timers = withTimer(this.timers, {
      handler,
      id,
      atMs: Math.ceil(Math.max(0, atMs)),
      data,
      stamp,
      failures: 0,
    });

    const length = timers.reduce((sum, timer) => sum + timer.id.length + timer.data.length, 0);
    if (timers.length > timersMax || length > timerBytesMax)
      throw new CallError('tooLarge', `A component may have ${timersMax} timers with ${timerBytesMax} bytes together.`);
    this.timers = timers;
  }

  clearTimer(handler: string, id: string): void {
    this.checkOpen();
    const others = withoutTimer(this.timers, { handler, id });
    if (others.length < this.timers.length) this.timers = others;
  }

  /** Returns to the initial state, without timers and attributes. */
  delete(): void {
    const { program, services } = this.#range.type;
    this.checkOpen();

    this.isDeleted = true;
    this.timers = [];
    this.memory.state = services.host.values.decode(program.initial);
  }

  /** Counts a write, a message or an event. Throws if there are too many. */
  countEffect(bytes: number): void {
    this.checkOpen();
    const total = this.effectBytes + bytes + effectOverheadBytes;
    if (this.#effects >= effectsMax || total > effectBytesMax) {
      const limits = `${effectsMax} writes, messages and events with ${effectBytesMax} bytes together`;
      throw new CallError('tooLarge', `A handler may have ${limits}. Continue in a timer.`);
    }

    this.#effects++;
    this.effectBytes = total;
  }

  /** Throws if the handler has ended, because a further effect would be lost. */
  checkOpen(): void {
    if (!this.hasEnded) return;

    const subject = `The handler ${this.invocation.handler} of ${labelOf(this.address)}`;
    throw new CallError('invalid', `${subject} has already ended. It must await all its work, or set a timer.`);
  }

  /** Calls another component. If the handler runs again, an equal call is the same call. */
  call(call: Call, done: (outcome: Outcome) => void): void {
    const calls = (this.#nested ??= { counts: new Map(), tags: new Set(), probes: new Set() });
    const target = digestOf([this.invocation.id, call.to.type, call.to.name, call.method, call.args]);
    const count = (calls.counts.get(target) ?? 0) + 1;
    calls.counts.set(target, count);

    const nested = { id: `${target}:${count}`, isRepeated: this.invocation.isRepeated };
    this.whenConfirmed(() => {
      if (this.#isAborted) done(failed('unavailable', 'The handler that makes this call was interrupted.'));
      else calls.tags.add(this.#range.type.services.caller.call({ ...call, nested }, done));
    });
  }

  /** Calls `run` when the state that the handler began with is committed, or when the turn is aborted. */
  whenConfirmed(run: () => void): void {
    if (this.#isConfirmed || this.#isAborted) return run();

    const isFirst = this.#unconfirmed === undefined;
    this.#unconfirmed ??= [];
    this.#unconfirmed.push(run);
    if (!isFirst) return;

    this.#owner.afterCommit(() => {
      this.#isConfirmed = true;
      this.#releaseUnconfirmed();
    });
  }

  hasForwarded(probeId: string): boolean {
    return this.#nested?.probes.has(probeId) ?? false;
  }

  /** Passes a probe on to the components that the handler waits for. */
  forward({ id, path }: Pick<Probe, 'id' | 'path'>): void {
    this.#nested?.probes.add(id);

    const probe = { id, path: [...path, this.address] };
    for (const tag of this.#nested?.tags ?? []) this.#range.type.services.caller.probe(tag, probe);
  }

  finish(value: unknown): void {
    this.#end(success(value));
  }

  fail(thrown: unknown): void {
    this.#end(failure(thrown));
  }

  onAbort(hook: () => void): void {
    if (this.#isAborted) hook();
    else this.#abortHook = hook;
  }

  abort(): void {
    this.#isAborted = true;
    this.#abortHook?.();
    this.#releaseUnconfirmed();
  }

  #releaseUnconfirmed(): void {
    for (const run of this.#unconfirmed?.splice(0) ?? []) run();
  }

  #end(result: Result<unknown, unknown>): void {
    if (this.hasEnded) return;

    this.#hasEnded = true;
    if (!this.#isAborted) this.#owner.onTurnEnd(this, result);
  }

  #encode(value: unknown, subject: string): string {
    return checkSize(this.#range.type.services.host.values.encode(value, subject), valueBytesMax, `the ${subject}`);
  }
}

export function withoutTimer(timers: readonly Timer[], { handler, id }: Pick<Timer, 'handler' | 'id'>): Timer[] {
  return timers.filter((timer) => timer.id !== id || timer.handler !== handler);
}

/** Timers of the same time stay in the order in which they were set. */
export function withTimer(timers: readonly Timer[], timer: Timer): readonly Timer[] {
  const result = withoutTimer(timers, timer);
  result.splice(result.findLastIndex(({ atMs }) => atMs <= timer.atMs) + 1, 0, timer);
  return result;
}
