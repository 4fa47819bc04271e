import type { Attributes, OwnAttributes, ValueOf } from './attribute.ts';
import type { Channel, ConnectOptions } from './channel.ts';
import type { AnyHandle, CreateOptions, Definition, Handle, None } from './definition.ts';
import type { Occupation, OccupyOptions } from './occupation.ts';
import type { AnyPort, InsideProvided, InsideRequired, Outside, Ports } from './port.ts';
import type { Ref } from './ref.ts';

/** The argument of `setup`: the component's ports, and functions to create and connect children. */
export interface Context<Pv extends Ports, Rq extends Ports, At extends Attributes = None> {
  /** The component's path, as in `peer/store/cell-1`. */
  readonly path: string;
  readonly provides: { readonly [K in keyof Pv]: InsideProvided<Pv[K]> };
  readonly requires: { readonly [K in keyof Rq]: InsideRequired<Rq[K]> };
  /** The component's attributes. Reading gives the current value; assigning sets it. */
  readonly attributes: OwnAttributes<At>;
  /** The component's own ports, seen from inside: connect them to the ports of its children. */
  readonly inner: {
    readonly provides: { readonly [K in keyof Pv]: Outside<Pv[K], '-'> };
    readonly requires: { readonly [K in keyof Rq]: Outside<Rq[K], '+'> };
  };
  /** Creates a child. It starts together with this component, or at once if this component is active. */
  create<P extends Ports, R extends Ports, I, S, A extends Attributes>(
    definition: Definition<P, R, I, S, A>,
    ...rest: I extends void ? [init?: undefined, options?: CreateOptions] : [init: I, options?: CreateOptions]
  ): Handle<P, R, S, A>;
  /** Connects a provided port to a required port. */
  connect<P extends AnyPort>(
    provided: Outside<P, '+'>,
    required: Outside<NoInfer<P>, '-'>,
    options?: ConnectOptions<NoInfer<P>>,
  ): Channel<P>;
  /** Exposes a child's port as this component's own port of that name. Events pass through in both directions. */
  export<K extends keyof Pv>(provided: Outside<NoInfer<Pv[K]>, '+'>, name: K): Channel<Pv[K]>;
  export<K extends keyof Rq>(required: Outside<NoInfer<Rq[K]>, '-'>, name: K): Channel<Rq[K]>;
  /**
   * Makes a component with another owner a child of this one too. It runs while at least one of its owners runs, and is
   * killed with the last of them. The first owner supervises it.
   */
  share(component: AnyHandle): void;
  /** Communicates directly with a child's provided port: subscribes to its indications and sends requests. */
  attach<P extends AnyPort>(provided: Outside<P, '+'>): InsideRequired<P>;
  /** Creates a reference to `handler`. Pass it to components that must answer this component alone. */
  ref<E = void>(handler: (event: E) => void): Ref<E>;
  /**
   * Calls `handler` once at the end of this turn, when no events are left. Use it to send what the turn collected.
   * Events emitted there still belong to the turn.
   */
  atTurnEnd(handler: () => void): void;
  /**
   * Blocks the component while work that `event` started continues outside its handler: no other event is handled until
   * the work ends. Call it within a handler. Packages that may use promises should use `exclusive` of
   * `selfman/component/async` instead.
   */
  occupy(work: string, event: unknown, options?: OccupyOptions): Occupation;
  /** Saves the current state, as given by the `state` that `setup` returned. A restart can begin with it. */
  keepState(): void;
  /** Calls `handler` with each new value of an attribute, including values that the component sets itself. */
  onAttribute<K extends keyof At & string>(name: K, handler: (value: ValueOf<At[K]>) => void): void;
  onStart(hook: () => void): void;
  /** Calls `hook` when the component is stopped, killed or restarted. */
  onStop(hook: () => void): void;
  /** Calls `hook` when this setup is over for good: the component was killed or restarted. */
  onEnd(hook: () => void): void;
}
