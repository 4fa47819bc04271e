import type { AnyEvents, Attributes } from '../../../foundation/component/index.ts';
import type { Bridge } from '../../client/index.ts';
import { CallError, shown, type Turn } from '../core/index.ts';
import type { Callable, Self, TimerOptions } from './definition.ts';
import { addressOf, type CallSender, checkText, functionsFor, stubOf } from './stub.ts';
import { TurnTransaction } from './turnTransaction.ts';
import { values } from './values.ts';

type AnySelf = Self<unknown, AnyEvents, string, Attributes>;
type Handler = (self: AnySelf, ...args: readonly unknown[]) => unknown;

export interface HandlerContextHost {
  readonly bridge: Bridge;
  /** Returns the handler that is running now, or else the instance. */
  readonly senderOf: () => CallSender;
}

/** The `self` of one turn. Its parts are created at first use, and its functions work when they are detached. */
export class HandlerContext implements AnySelf {
  readonly #turn: Turn;
  readonly #type: Callable;
  readonly #host: HandlerContextHost;
  #transaction: TurnTransaction | undefined;
  #controller: AbortController | undefined;

  private constructor(turn: Turn, type: Callable, host: HandlerContextHost) {
    this.#turn = turn;
    this.#type = type;
    this.#host = host;
  }

  /** Runs the handler of a turn, and ends the turn with its result. */
  static run(turn: Turn, type: Callable, host: HandlerContextHost): void {
    const self = new HandlerContext(turn, type, host);

    let result: unknown;
    try {
      result = self.#invoke();
    } catch (thrown) {
      return self.#fail(thrown);
    }

    const isAsync = typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
    if (!isAsync && !self.#transaction?.needsRehearsal) return self.#finish(result);

    self.#complete(result).then(
      (value) => self.#finish(value),
      (thrown) => self.#fail(thrown),
    );
  }

  get name(): string {
    return this.#turn.memory.name;
  }

  get state(): unknown {
    return this.#turn.memory.state;
  }

  set state(state: unknown) {
    this.#turn.checkOpen();
    this.#turn.memory.state = state;
  }

  get attributes(): AnySelf['attributes'] {
    return this.#turn.memory.attributes;
  }

  get local(): unknown {
    return this.#turn.memory.local;
  }

  get tx(): TurnTransaction {
    return (this.#transaction ??= new TurnTransaction(this.#turn, this.#host.bridge));
  }

  get signal(): AbortSignal {
    const controller = (this.#controller ??= new AbortController());
    this.#turn.onAbort(() => controller.abort());
    return controller.signal;
  }

  get emit(): AnySelf['emit'] {
    return functionsFor(this.#type.events, (event, [payload]) => this.#turn.emit(event, payload));
  }

  get send(): AnySelf['send'] {
    return (type, name) => {
      const to = addressOf(type, name);
      return functionsFor(type.calls, (method, args) => this.#turn.send(to, method, args));
    };
  }

  get call(): AnySelf['call'] {
    return (type, name) => stubOf(type, name, () => (this.#turn.hasEnded ? this.#host.senderOf() : this.#turn));
  }

  get setTimer(): AnySelf['setTimer'] {
    return (handler, options) => {
      const atMs = timeOf(options);
      this.#handlerOf('timer', handler);
      this.#turn.setTimer(handler, checkText(options.id ?? '', 'id of a timer'), atMs, options.data);
    };
  }

  get clearTimer(): AnySelf['clearTimer'] {
    return (handler, id = '') => this.#turn.clearTimer(handler, checkText(id, 'id of a timer'));
  }

  get delete(): AnySelf['delete'] {
    return () => this.#turn.delete();
  }

  #invoke(): unknown {
    const { kind, handler, args } = this.#turn.invocation;
    return this.#handlerOf(kind, handler).call(this.#type.calls, this, ...(values.decode(args) as unknown[]));
  }

  #handlerOf(kind: Turn['invocation']['kind'], name: string): Handler {
    const handlers = kind === 'call' ? this.#type.calls : this.#type.timers;
    if (Object.hasOwn(handlers, name)) return handlers[name] as Handler;

    throw new CallError('invalid', `This release of ${this.#type.name} has no ${kind} ${shown(name)}.`);
  }

  async #complete(result: unknown): Promise<unknown> {
    const value = await result;
    if (this.#transaction?.needsRehearsal) await this.#transaction.rehearse();
    return value;
  }

  #finish(value: unknown): void {
    this.#turn.work = this.#transaction?.work;
    this.#turn.finish(value);
  }

  #fail(thrown: unknown): void {
    this.#turn.work = this.#transaction?.work;
    this.#turn.fail(thrown);
  }
}

/** Returns milliseconds since 1970. */
function timeOf(options: TimerOptions): number {
  const { afterMs, at } = (options ?? {}) as { readonly afterMs?: unknown; readonly at?: unknown };
  const time = typeof afterMs === 'number' ? Date.now() + afterMs : at;
  const atMs = typeof time === 'number' || time instanceof Date ? new Date(time).getTime() : Number.NaN;
  if (!Number.isNaN(atMs) && (afterMs === undefined || at === undefined)) return atMs;

  throw new TypeError('A timer needs either { afterMs: MILLISECONDS } or { at: DATE }.');
}
