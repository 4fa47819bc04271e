import type {
  AnyEvents,
  Attributes,
  Context,
  Definition,
  OwnAttributes,
  PayloadOf,
  Upgrade,
} from '../../../foundation/component/index.ts';
import type { Transaction } from '../../client/index.ts';
import {
  aFunction,
  between,
  type Check,
  callsMax,
  checkSize,
  type DefinitionParts,
  definitionOf,
  durationMsMax,
  isObject,
  nameAdvice,
  namePattern,
  optional,
  problemIn,
  problemOfAttributes,
  someAttributes,
  timeoutMsMax,
  valueBytesMax,
} from '../core/index.ts';
import { values } from './values.ts';

type None = Record<never, never>;

/** When a timer fires: `afterMs` from now, or `at` a time. */
export type TimerOptions = ({ readonly afterMs: number } | { readonly at: Date | number }) & {
  /** Distinguishes the timers of one handler. A timer replaces the one with the same id. */
  readonly id?: string;
  /** The second argument of the handler. */
  readonly data?: unknown;
};

/** Other keys of the store, with JSON values. If one that was read has changed at the commit, the handler runs again. */
export type HandlerTransaction = Pick<Transaction<string, unknown>, 'get' | 'range' | 'put' | 'delete' | 'increment'>;

/** The first argument of a handler. Its state, writes, messages, events and timers are committed together. */
export interface Self<
  S,
  E extends AnyEvents = None,
  T extends string = never,
  A extends Attributes = None,
  L = unknown,
> {
  readonly name: string;
  /** Change it in place, or assign a new value to `self.state`. */
  state: S;
  readonly attributes: Readonly<OwnAttributes<A>>;
  /** The result of `setup`. */
  readonly local: L;
  readonly tx: HandlerTransaction;
  /** Aborts when the handler has timed out, or will run again elsewhere. */
  readonly signal: AbortSignal;
  /** Sends an event to the subscribers. */
  readonly emit: { readonly [K in keyof E]: (payload: PayloadOf<E[K]>) => void };
  /** Sends a message: a call without a reply, which takes effect once after this commit. */
  readonly send: <C extends AnyCalls>(type: HasCalls<C>, name: string) => Messages<C>;
  /** Calls another component now. That has a commit of its own, which stays even if this handler throws. */
  readonly call: <C extends AnyCalls>(type: HasCalls<C>, name: string) => Stub<C>;
  readonly setTimer: (handler: T, options: TimerOptions) => void;
  readonly clearTimer: (handler: T, id?: string) => void;
  /** Deletes the state, timers and attributes. The handler's other effects stay, and so do its later changes. */
  readonly delete: () => void;
}

/** The handlers of a type, by name. */
export type AnyCalls = Readonly<Record<string, unknown>>;
type ArgumentsOf<F> = F extends (self: never, ...args: infer A) => unknown ? A : never;
type ResultOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;

/** One component, as a caller sees it. A call resolves after its commit. */
export type Stub<C extends AnyCalls> = {
  readonly [K in keyof C]: (...args: ArgumentsOf<C[K]>) => Promise<ResultOf<C[K]>>;
};
/** One component, as the sender of a message sees it. */
export type Messages<C extends AnyCalls> = { readonly [K in keyof C]: (...args: ArgumentsOf<C[K]>) => void };

/** The argument of `callable`. */
export interface CallableDefinition<S, C, E extends AnyEvents, T extends string, A extends Attributes, L> {
  /** Default: 1. Raise it when the shape of the state changes, and declare the `upgrade`. */
  readonly version?: number | string;
  readonly upgrade?: Upgrade<unknown, NoInfer<S>>;
  /** The state of a new component. Each gets a copy. */
  readonly state: S;
  readonly attributes?: A;
  readonly events?: E;
  /** Runs each time that a component wakes or has failed. It creates what is not stored, such as children or a cache. */
  readonly setup?: (context: Context<None, None, A>, name: string) => L;
  /** They run one at a time for each name, even if they are async. */
  readonly calls: C & Readonly<Record<string, (self: NoInfer<Self<S, E, T, A, L>>, ...args: never[]) => unknown>>;
  readonly timers?: { readonly [K in T]: (self: NoInfer<Self<S, E, T, A, L>>, data: never) => unknown };
  /** The time limit of a handler. Default: 30 s, at most 5 minutes. */
  readonly timeoutMs?: number;
  /** A component leaves memory after this time without a call. Default: one minute. */
  readonly sleepAfterMs?: number;
}

/** The parts of a type that its callers need. */
export interface HasCalls<C extends AnyCalls = AnyCalls, E extends AnyEvents = AnyEvents> {
  readonly name: string;
  readonly calls: C;
  readonly events: E;
  readonly timeoutMs: number | undefined;
}

/** A component definition whose instances are called by name: for `app.serve`, `app.use` and `upgrade`. */
export interface Callable<S = unknown, C extends AnyCalls = AnyCalls, E extends AnyEvents = AnyEvents>
  extends Definition<None, None, never, S>,
    HasCalls<C, E> {
  /** The encoded state of a new component. */
  readonly initial: string;
  readonly timers: AnyCalls;
  readonly sleepAfterMs: number | undefined;
}

const handlers: Check = [
  (value) => isObject(value) && Object.keys(value).length <= callsMax && Object.values(value).every(aFunction[0]),
  `an object with up to ${callsMax} functions`,
];

const fields: Readonly<Record<string, Check>> = {
  version: optional([(value) => typeof value === 'string' || Number.isFinite(value), 'a number or a string']),
  upgrade: optional([
    (value) => isObject(value) && isObject(value['from']),
    'the result of upgrade(Earlier, up, down)',
  ]),
  state: [(value) => typeof value !== 'function', 'the state of a new component'],
  attributes: optional(someAttributes),
  events: optional([isObject, 'an object']),
  setup: optional(aFunction),
  calls: handlers,
  timers: optional(handlers),
  timeoutMs: optional(between(1, timeoutMsMax)),
  sleepAfterMs: optional(between(0, durationMsMax)),
};

/** Defines a type of components that are called by name. Throws a `TypeError` that names an invalid field. */
export function callable<
  S,
  C extends AnyCalls,
  E extends AnyEvents = None,
  T extends string = never,
  A extends Attributes = None,
  L = undefined,
>(type: string, definition: CallableDefinition<S, C, E, T, A, L>): Callable<S, C, E> {
  if (typeof type !== 'string' || !namePattern.test(type))
    throw new TypeError(`Invalid component: its type must have ${nameAdvice}.`);

  const problem = isObject(definition) ? problemOf(type, definition) : 'the definition must be an object';
  if (problem !== undefined) throw new TypeError(`Invalid component ${type}: ${problem}.`);

  const { calls, timers = {}, events = {} as E, timeoutMs, sleepAfterMs } = definition;
  const initial = checkSize(values.encode(definition.state, 'state'), valueBytesMax, 'the state');
  const base = definitionOf(type, definition as DefinitionParts) as Definition<None, None, never, S>;
  return { ...base, calls, timers, events, initial, timeoutMs, sleepAfterMs };
}

export function isCallable(value: unknown): value is Callable {
  return isObject(value) && isObject(value['calls']) && typeof value['initial'] === 'string';
}

function problemOf(type: string, definition: Record<string, unknown>): string | undefined {
  const problem = problemIn(definition, fields, '') ?? problemOfAttributes(definition['attributes']);
  if (problem !== undefined) return problem;
  if ('then' in (definition['calls'] as object)) return 'no call may be named then, because await would call it';

  const { version = 1, upgrade } = definition as DefinitionParts;
  if (upgrade !== undefined && upgrade.from.name !== type) return `its upgrade is from the type ${upgrade.from.name}`;
  return upgrade?.from.version === String(version) ? `its upgrade needs another version than ${version}` : undefined;
}
