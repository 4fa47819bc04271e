import type { Attribute, Attributes, ValueOf } from './attribute.ts';
import type { Context } from './context.ts';
import type { Outside, Ports } from './port.ts';
import type { State } from './state.ts';
import type { Substitute, Supervision } from './supervision.ts';

/** A definition without its type parameters, as the runtime stores it. */
export type AnyDefinition = Definition<Ports, Ports, unknown, unknown, Attributes>;

// biome-ignore lint/complexity/noBannedTypes: a component without ports or attributes has no names of them, which is what {} says.
export type None = {};

/**
 * A component definition is a value: the ports that it provides and requires, and the function that sets up an
 * instance.
 */
export interface Definition<
  Pv extends Ports,
  Rq extends Ports,
  Init,
  S = unknown,
  At extends Attributes = None,
  From = unknown,
> {
  readonly name: string;
  readonly version: string;
  readonly provides: Pv;
  readonly requires: Rq;
  readonly attributes: At;
  readonly upgrade: Upgrade<From, S> | undefined;
  readonly setup: SetUp<Pv, Rq, Init, S, At>;
}

declare const takes: unique symbol;

/**
 * Converts the state of an earlier definition to that of a later one. `F` is the union of the states that it accepts.
 */
export interface Upgrade<F, T> {
  readonly [takes]?: F;
  readonly from: AnyDefinition;
  up(state: never): T;
  down?(state: T): unknown;
}

/** Sets up an instance. It can return how its state is transferred to another instance: see `state`. */
export type SetUp<Pv extends Ports, Rq extends Ports, Init, S, At extends Attributes = None> = (
  context: Context<Pv, Rq, At>,
  init: Init,
  // biome-ignore lint/suspicious/noConfusingVoidType: most set-ups return nothing, whatever their last call returns.
) => State<S> | void;

/**
 * Declares a component. `setup` runs once for each instance, and again after a restart. It subscribes handlers, creates
 * children and connects them. Instances share nothing: their state is in the closure of `setup` or in objects that it
 * creates.
 */
export function component<
  const Pv extends Ports = None,
  const Rq extends Ports = None,
  Init = void,
  S = unknown,
  const At extends Attributes = None,
  From = never,
>(
  name: string,
  definition: {
    /** Distinguishes definitions of the same name, as 2 or '2.1.0'. Default: 1. */
    readonly version?: number | string;
    readonly provides?: Pv;
    readonly requires?: Rq;
    /** Values that can be read, watched and set from outside, each declared by `attribute`. */
    readonly attributes?: At;
    /** Converts the states of earlier versions to that of this one: see `upgrade`. */
    readonly upgrade?: Upgrade<From, NoInfer<S>>;
    readonly setup: SetUp<Pv, Rq, Init, S, At>;
  },
): Definition<Pv, Rq, Init, S, At, From> {
  return {
    name,
    version: String(definition.version ?? 1),
    provides: definition.provides ?? ({} as Pv),
    requires: definition.requires ?? ({} as Rq),
    attributes: definition.attributes ?? ({} as At),
    upgrade: definition.upgrade,
    setup: definition.setup,
  };
}

/** Combines a definition and its init, for supervision that replaces a failed component. */
export function substitute<P extends Ports, R extends Ports, I, At extends Attributes>(
  definition: Definition<P, R, I, unknown, At>,
  ...[init]: I extends void ? [init?: undefined] : [init: I]
): Substitute {
  return { definition: definition as unknown as AnyDefinition, init };
}

/** The name of a component among its siblings, and what its owner does when it fails. */
export interface CreateOptions {
  /** Name among the siblings. Default: the name of the definition. */
  readonly name?: string;
  /** The owner's reaction when the component fails. Default: escalate. */
  readonly supervise?: Supervision;
}

/**
 * `restarting`: waits for its next setup. `faulty`: its failure escalated, and its owner has not decided yet what to
 * do.
 */
export type LifecycleState = 'passive' | 'active' | 'restarting' | 'faulty' | 'destroyed';

/** A handle without its type parameters. */
export type AnyHandle = Pick<Handle<Ports, Ports>, 'path' | 'state' | 'start' | 'stop' | 'kill'>;

declare const stateOf: unique symbol;

/** A component as its owner sees it. Lifecycle calls are idempotent: starting a started component has no effect. */
export interface Handle<Pv extends Ports, Rq extends Ports, S = unknown, At extends Attributes = None> {
  readonly [stateOf]?: S;
  readonly path: string;
  readonly state: LifecycleState;
  readonly provides: { readonly [K in keyof Pv]: Outside<Pv[K], '+'> };
  readonly requires: { readonly [K in keyof Rq]: Outside<Rq[K], '-'> };
  readonly attributes: { readonly [K in keyof At]: Attribute<ValueOf<At[K]>> };
  /** Starts the component and its children. Events that waited are handled first. */
  start(): void;
  /** Stops the component, children first. Events wait until the next start. */
  stop(): void;
  /** Stops, disconnects and removes the component, children first. */
  kill(): void;
}
