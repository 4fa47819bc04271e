import { AsyncLocalStorage } from 'node:async_hooks';
import { getHeapStatistics } from 'node:v8';
import { assert } from '../../../foundation/base/index.ts';
import type { AnyDefinition, AnyEvents, PayloadOf } from '../../../foundation/component/index.ts';
import { type Bridge, bridgeOf, type Store } from '../../client/index.ts';
import {
  type AppHost,
  CallableComponents,
  type CallableHost,
  type CallableProgram,
  CallError,
  decoded,
  defaultSleepAfterMs,
  defaultTimeoutMs,
  isEmpty,
  RangeKeys,
  rangeCount,
  shown,
  storedComponent,
  type Turn,
} from '../core/index.ts';
import type { Environment } from '../environment.ts';
import type { AnyCalls, Callable, HasCalls, Stub } from './definition.ts';
import { HandlerContext, type HandlerContextHost } from './handlerContext.ts';
import { rowsWith } from './storeReads.ts';
import { addressOf, type CallSender, request, stubOf } from './stub.ts';
import type { Subscriber } from './subscription.ts';
import { Subscriptions, type Unsubscribe } from './subscriptions.ts';
import { values } from './values.ts';

/** Options of `subscribe`. */
export interface SubscribeOptions {
  /**
   * The cursor after which to continue, from any instance. Undefined or empty: begin now. Only with this option do the
   * listeners get a cursor.
   */
  readonly after?: string | undefined;
  /** Called if events have expired unread, or the component was restored. Read its state again. */
  readonly onMissed?: (cursor: string) => unknown;
}

/** All components of one type, wherever they run. */
export interface Components<C extends AnyCalls = AnyCalls, E extends AnyEvents = AnyEvents> {
  /** Returns the component of a name, which may be any text. It starts at its first call. */
  get(name: string): Stub<C>;
  /** Deletes the state, timers and attributes of a name. A later call begins with the initial state. */
  delete(name: string): Promise<void>;
  /** Passes on each event that is committed after this has resolved, once and in order. */
  subscribe(
    name: string,
    listeners: { readonly [K in keyof E]?: (payload: PayloadOf<E[K]>, cursor: string) => unknown },
    options?: SubscribeOptions,
  ): Promise<Unsubscribe>;
  /** Yields the names that have a stored state, a timer or an attribute, in no particular order. */
  names(): AsyncIterable<string>;
}

/** The share of the heap that awake components may take. */
const awakeShare = 0.4;

/** The handler that is running. Its calls must be known as its own, through whichever stub it makes them. */
const running = new AsyncLocalStorage<{ readonly owner: Callables; readonly turn: Turn } | undefined>();

/** The callable components of an instance, with promises. */
export class Callables implements HandlerContextHost {
  readonly core: CallableComponents;
  readonly bridge: Bridge;
  readonly #subscriptions: Subscriptions;
  readonly #environment: Environment;
  #isClosed = false;

  constructor(store: Store<string, unknown>, host: AppHost, environment: Environment) {
    this.#environment = environment;
    this.bridge = bridgeOf(store);
    this.core = new CallableComponents(callableHostOf(host, environment, this.bridge), environment.instance);
    this.#subscriptions = new Subscriptions(store, host);
  }

  readonly senderOf = (): CallSender => {
    const current = running.getStore();
    return current?.owner === this && !current.turn.hasEnded ? current.turn : this.core;
  };

  serve(type: Callable): Promise<void> {
    const program: CallableProgram = {
      definition: type as unknown as AnyDefinition,
      initial: type.initial,
      calls: Object.keys(type.calls),
      timeoutMs: type.timeoutMs ?? defaultTimeoutMs,
      sleepAfterMs: type.sleepAfterMs ?? defaultSleepAfterMs,
      run: (turn) =>
        this.#environment.runHandler(turn, () =>
          running.run({ owner: this, turn }, HandlerContext.run, turn, type, this),
        ),
    };

    return new Promise((resolve, reject) =>
      this.core.serve(program, (problem) =>
        problem === undefined ? resolve() : reject(new Error(`Cannot serve ${type.name}: ${problem}.`)),
      ),
    );
  }

  componentsOf<C extends AnyCalls, E extends AnyEvents>(type: HasCalls<C, E>): Components<C, E> {
    return {
      get: (name) => stubOf(type, name, this.senderOf),
      delete: async (name) => {
        await request(this.senderOf(), type, { to: addressOf(type, name), action: 'delete', method: '' }, []);
      },
      subscribe: async (name, listeners, options = {}) =>
        this.#subscribe({
          address: addressOf(type, name),
          listeners: checkListeners(type, listeners),
          ...checkOptions(options),
        }),
      names: () => this.#namesOf(type.name),
    };
  }

  async close(): Promise<void> {
    await new Promise<void>((done) => this.core.close(done));
    this.#isClosed = true;
    this.#subscriptions.close();
  }

  #subscribe(subscriber: Subscriber): Promise<Unsubscribe> {
    if (this.#isClosed) throw new CallError('unavailable', 'Cannot subscribe: the application is closed.');
    return this.#environment.detach(() => this.#subscriptions.add(subscriber));
  }

  async *#namesOf(type: string): AsyncGenerator<string> {
    for (let range = 0; range < rangeCount; range++) {
      for await (const { value } of rowsWith(this.bridge, new RangeKeys(type, range).records)) {
        const stored = decoded(storedComponent, value);
        if (stored !== undefined && !isEmpty(stored.content)) yield stored.name;
      }
    }
  }
}

function callableHostOf(host: AppHost, { soon, fraction, canBlock }: Environment, { listen }: Bridge): CallableHost {
  assert(listen !== undefined, 'the store of a program has no channels');

  const awakeBytesMax = awakeShare * getHeapStatistics().heap_size_limit;
  return { ...host, listen, values, awakeBytesMax, soon, fraction, canBlock };
}

function checkListeners({ name, events }: HasCalls, listeners: object): Subscriber['listeners'] {
  const entries = typeof listeners === 'object' ? Object.entries(listeners ?? {}) : [];
  const isValid = entries.every(([event, listener]) => Object.hasOwn(events, event) && typeof listener === 'function');
  if (isValid && entries.length > 0) return Object.fromEntries(entries);

  const known = Object.keys(events).join(', ') || 'none';
  throw new TypeError(`Pass an object with a function for each event. The events of ${name}: ${known}.`);
}

/** Listeners such as `response.write` would take a cursor for an option, so it is passed only on request. */
function checkOptions(options: SubscribeOptions): Pick<Subscriber, 'after' | 'wantsCursors' | 'onMissed'> {
  const after = options.after ?? undefined;
  if (after !== undefined && typeof after !== 'string')
    throw new TypeError(`The option after must be a cursor, not ${shown(after)}.`);

  return { after: after || undefined, wantsCursors: 'after' in options, onMissed: options.onMissed };
}
