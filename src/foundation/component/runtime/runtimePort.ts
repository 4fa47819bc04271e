import type { AnyPort } from '../port.ts';
import type { PortPlan } from './blueprint.ts';
import type { Instance } from './instance.ts';
import { eachChannel, type PortChannels, withEnd, withoutEnd } from './portChannels.ts';
import { Route } from './route.ts';
import type { RuntimeChannel } from './runtimeChannel.ts';

/** Handles an event. A handler for a family of open events also receives the slot of the subtype. */
export type Handler = (event: unknown, slot?: number) => void;

export type Handlers = readonly (Handler | undefined)[];

/** The destination of an event: the handlers for one event at one runtime port, or the handler of a reference. */
export interface Listener {
  component: Instance;
  readonly name: string;
  run: Handler;
  /** If one handler subscribes to a whole family: returns the listener for a slot. */
  refined?: (slot: number) => Listener;
}

/**
 * A port of one component at run time. It has two sides: channels of the owner end at the outer one, and a composite's
 * channels to its children begin at the inner one. An event that arrives at one side passes to the other. On the way
 * inwards it reaches the component's handlers.
 */
export class RuntimePort {
  component: Instance;
  readonly plan: PortPlan;
  listeners: (Listener | undefined)[] | undefined = undefined;
  routes: (Route | undefined)[] | undefined = undefined;
  #outer: PortSide | undefined = undefined;
  #inner: PortSide | undefined = undefined;
  /** A compiled route leaves through this side, so a change there must invalidate it. */
  isOuterTraced = false;
  isInnerTraced = false;

  constructor(component: Instance, plan: PortPlan) {
    this.component = component;
    this.plan = plan;
  }

  get path(): string {
    return `${this.component.path}.${this.plan.kind}.${this.plan.name}`;
  }

  get outer(): PortSide {
    return (this.#outer ??= new PortSide(this, false));
  }

  get inner(): PortSide {
    return (this.#inner ??= new PortSide(this, true));
  }

  /** The channels at a port side. Does not create the side. */
  endsAt(isInner: boolean): PortChannels {
    return (isInner ? this.#inner : this.#outer)?.portChannels;
  }

  /** The component is being killed: ports that others attached to it are removed. */
  dissolve(): void {
    for (const channel of eachChannel(this.endsAt(false))) {
      const other = channel.across(this.outer)?.runtimePort;
      if (other?.plan.kind === 'attached') other.component.detach(other);
    }
    this.disconnectAll();
  }

  disconnectAll(): void {
    this.disconnect(false);
    this.disconnect(true);
  }

  /** Removes all channels that end at a port side. */
  disconnect(isInner: boolean): void {
    const portChannels = this.endsAt(isInner);
    if (portChannels !== undefined) for (const channel of [...eachChannel(portChannels)]) channel.disconnect();
  }

  subscribe(slot: number, handler: Handler): void {
    this.listeners ??= new Array(this.plan.hears.names.length);
    const listener = this.listeners[slot];
    if (listener === undefined) {
      this.listeners[slot] = { component: this.component, name: this.plan.hears.names[slot]!, run: handler };
      this.forgetLeaving(true);
    } else {
      listener.run = listener.run === unheard ? handler : both(listener.run, handler);
    }
  }

  /** Subscribes to an open event and all its subtypes. Each event is handled once, with its slot. */
  subscribeToFamily(root: number, handler: (event: unknown, slot: number) => void): void {
    this.subscribe(root, (event, slot = root) => handler(event, slot));
    const { component, plan } = this;
    const listener = this.listeners![root]!;
    listener.refined ??= (slot) => {
      return { component, name: plan.hears.names[slot]!, run: (event) => listener.run(event, slot) };
    };
  }

  /** Prepares for another setup. The listeners remain, so waiting events reach the new handlers. */
  clearHandlers(): void {
    for (const listener of this.listeners ?? []) if (listener !== undefined) listener.run = unheard;
  }

  /** The handlers by slot, for the events that the component subscribed to. */
  get handlers(): Handlers {
    return Array.from(this.listeners ?? [], (listener) => listener?.run);
  }

  set handlers(handlers: Handlers) {
    for (const [slot, listener] of (this.listeners ?? []).entries()) {
      if (listener !== undefined) listener.run = handlers[slot] ?? unheard;
    }
  }

  routeOf(slot: number): Route {
    this.routes ??= new Array(this.plan.says.names.length);
    return (this.routes[slot] ??= new Route(this, slot));
  }

  /** Invalidates all routes that leave through a port side. They are compiled again at their next use. */
  forgetLeaving(isInner: boolean): void {
    if (isInner ? !this.isInnerTraced : !this.isOuterTraced) return;
    if (isInner) this.isInnerTraced = false;
    else {
      this.isOuterTraced = false;
      for (const route of this.routes ?? []) route?.forget();
    }
    for (const channel of eachChannel(this.endsAt(!isInner))) {
      const from = channel.across(isInner ? this.outer : this.inner);
      from?.runtimePort.forgetLeaving(from.isInner);
    }
  }
}

/**
 * One side of a runtime port, to which the owner, or a composite from inside, connects channels. Its public type is
 * `Outside`.
 */
export class PortSide {
  readonly runtimePort: RuntimePort;
  readonly isInner: boolean;
  portChannels: PortChannels = undefined;
  /** A channel has been connected here at some time. */
  wasJoined = false;

  constructor(runtimePort: RuntimePort, isInner: boolean) {
    this.runtimePort = runtimePort;
    this.isInner = isInner;
  }

  get type(): AnyPort {
    return this.runtimePort.plan.type;
  }

  get path(): string {
    return this.runtimePort.path;
  }

  /** True if the service comes from here: the outer side of a provided port, or the inner side of a required one. */
  get isPositive(): boolean {
    return (this.runtimePort.plan.kind === 'provides') !== this.isInner;
  }

  add(channel: RuntimeChannel): void {
    this.portChannels = withEnd(this.portChannels, channel);
    this.wasJoined = true;
    this.runtimePort.forgetLeaving(this.isInner);
  }

  remove(channel: RuntimeChannel): void {
    this.runtimePort.forgetLeaving(this.isInner);
    this.portChannels = withoutEnd(this.portChannels, channel);
  }
}

/** The handler of a listener whose component no longer subscribes to the event. */
export const unheard: Handler = () => {};

function both(first: Handler, second: Handler): Handler {
  return (event) => {
    first(event);
    second(event);
  };
}
