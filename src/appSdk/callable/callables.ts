import { AsyncLocalStorage } from 'node:async_hooks';
import { getHeapStatistics } from 'node:v8';
import { type Bridge, bridgeOf, type Store } from '../../client/index.ts';
import type { AnyDefinition, AnyEvents, PayloadOf } from '../../component/index.ts';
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
  storedComponent,
  type Turn,
} from '../core/index.ts';
import type { AnyCalls, Callable, HasCalls, Stub } from './definition.ts';
import { HandlerContext, type HandlerContextHost } from './handlerContext.ts';
import { rowsWith } from './storeReads.ts';
import { addressOf, type CallSender, request, stubOf } from './stub.ts';
import { type Subscriber, Subscriptions } from './subscriptions.ts';
import { values } from './values.ts';

/** All components of one type, wherever they run. */
export interface Components<C extends AnyCalls = AnyCalls, E extends AnyEvents = AnyEvents> {
  /** Returns the component of a name, which may be any text. It starts at its first call. */
  get(name: string): Stub<C>;
  /** Deletes the state, timers and attributes of a name. A later call begins with the initial state. */
  delete(name: string): Promise<void>;
  /**
   * Passes on each event that is committed after this has resolved, once and in order. Resolves to the function that
   * ends the subscription. `onMissed` is called if events have expired while this instance was cut off from the store.
   */
  subscribe(
    name: string,
    listeners: { readonly [K in keyof E]?: (payload: PayloadOf<E[K]>) => unknown },
    options?: { readonly onMissed?: () => unknown },
  ): Promise<() => void>;
  /** Yields the names that have a stored state, a timer or an attribute, in no particular order. */
  names(): AsyncIterable<string>;
}

/** The share of the heap that awake components may take. */
const awakeShare = 0.4;

/** The handler that is running. Its calls must be known as its own, through whichever stub it makes them. */
const running = new AsyncLocalStorage<{ readonly owner: Callables; readonly turn: Turn } | undefined>();

/** Runs a function without any async context. Otherwise a handler would inherit that of another caller's request. */
const withoutContext = AsyncLocalStorage.snapshot();

/** The callable components of an instance, with promises. */
export class Callables implements HandlerContextHost {
  readonly core: CallableComponents;
  readonly bridge: Bridge;
  readonly #subscriptions: Subscriptions;
  #isClosed = false;

  constructor(store: Store<string, unknown>, host: AppHost, instance: string) {
    this.bridge = bridgeOf(store);
    this.core = new CallableComponents(callableHostOf(host, this.bridge), instance);
    this.#subscriptions = new Subscriptions(store, host.onError);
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
      run: (turn) => running.run({ owner: this, turn }, HandlerContext.run, turn, type, this),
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
      subscribe: async (name, listeners, { onMissed } = {}) =>
        this.#subscribe({ address: addressOf(type, name), listeners: checkListeners(type, listeners), onMissed }),
      names: () => this.#namesOf(type.name),
    };
  }

  async close(): Promise<void> {
    await new Promise<void>((done) => this.core.close(done));
    this.#isClosed = true;
    this.#subscriptions.close();
  }

  #subscribe(subscriber: Subscriber): Promise<() => void> {
    if (this.#isClosed) throw new CallError('unavailable', 'Cannot subscribe: the application is closed.');
    return withoutContext(() => this.#subscriptions.add(subscriber));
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

function callableHostOf(host: AppHost, { listen }: Bridge): CallableHost {
  if (listen === undefined)
    throw new TypeError('Callable components need the store of connect(url), not that of Peer.start.');

  return {
    ...host,
    listen,
    values,
    awakeBytesMax: awakeShare * getHeapStatistics().heap_size_limit,
    soon: (run) => void withoutContext(() => setImmediate(run)),
    fraction: Math.random,
  };
}

function checkListeners({ name, events }: HasCalls, listeners: object): Subscriber['listeners'] {
  const entries = typeof listeners === 'object' ? Object.entries(listeners ?? {}) : [];
  const isValid = entries.every(([event, listener]) => Object.hasOwn(events, event) && typeof listener === 'function');
  if (isValid && entries.length > 0) return Object.fromEntries(entries);

  const known = Object.keys(events).join(', ') || 'none';
  throw new TypeError(`Pass an object with a function for each event. The events of ${name}: ${known}.`);
}
