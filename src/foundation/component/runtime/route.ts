import { assert } from '../../base/index.ts';
import type { Slots } from '../openEvent.ts';
import { eachChannel } from './portChannels.ts';
import type { RuntimeChannel } from './runtimeChannel.ts';
import type { Handler, Listener, PortSide, RuntimePort } from './runtimePort.ts';

/**
 * Channels that select by the same field, grouped by value: one lookup finds those that an event passes, however many
 * there are.
 */
interface Choice {
  readonly field: string;
  readonly plans: Map<unknown, Plan>;
}

/** Where an event goes from a port side: the result of following all channels. */
export interface Plan {
  readonly listeners: Listener[];
  /** Channels that are held and keep the event. */
  readonly stops: RuntimeChannel[];
  readonly choices: Choice[];
}

/** An event of a port type: its direction and its slot. Both stay the same along a route. */
export interface Kind {
  readonly isRequest: boolean;
  readonly slot: number;
}

/** The route of one event out of one runtime port. It is compiled at its first use after the structure changed. */
export class Route {
  /** Set if the route is compiled and has no held or selective channels. Sending is then a loop over an array. */
  #listeners: readonly Listener[] | undefined = undefined;
  #plan: Plan | undefined = undefined;
  readonly #runtimePort: RuntimePort;
  readonly #slot: number;
  readonly send: Handler;

  constructor(runtimePort: RuntimePort, slot: number) {
    this.#runtimePort = runtimePort;
    this.#slot = slot;
    const { system } = runtimePort.component;
    this.send = (event) => {
      const listeners = this.#listeners;
      if (listeners === undefined) {
        this.#sendByPlan(event);
        return;
      }
      // Most routes have one listener, which gets a special case: the loop would add a twentieth to the cost of an
      // event.
      if (listeners.length === 1) system.enqueue(listeners[0]!, event);
      else for (let i = 0; i < listeners.length; i++) system.enqueue(listeners[i]!, event);
    };
  }

  forget(): void {
    this.#listeners = undefined;
    this.#plan = undefined;
  }

  #sendByPlan(event: unknown): void {
    this.#plan ??= this.#compile();
    follow(this.#plan, this.#runtimePort.plan.says.isRequest, this.#slot, event);
  }

  #compile(): Plan {
    const plan = emptyPlan();
    const { kind, says } = this.#runtimePort.plan;
    if (kind === 'requires' && !this.#runtimePort.outer.wasJoined) this.#expectChannel();
    leave(this.#runtimePort, false, { isRequest: says.isRequest, slot: this.#slot }, plan);
    if (plan.stops.length === 0 && plan.choices.length === 0) this.#listeners = plan.listeners;
    return plan;
  }

  /**
   * A component that starts when it is created can send events before its owner has connected it, but not for a whole
   * turn.
   */
  #expectChannel(): void {
    const { component, outer, path, plan } = this.#runtimePort;
    const { system } = component;
    const check = (): void => {
      // A waiting change may connect it.
      if (!outer.wasJoined && system.isAboutToChange) return system.deferToTurnEnd(component, check);
      assert(
        outer.wasJoined,
        () => `${path} is not connected: connect it before sending ${plan.says.names[this.#slot]}`,
      );
    };
    system.deferToTurnEnd(component, check);
  }
}

export function emptyPlan(): Plan {
  return { listeners: [], stops: [], choices: [] };
}

/** Sends one event along a plan. */
export function follow(plan: Plan, isRequest: boolean, slot: number, event: unknown): void {
  for (const listener of plan.listeners) listener.component.system.enqueue(listener, event);
  for (const channel of plan.stops) channel.keep({ isRequest, slot, event });
  for (const { field, plans } of plan.choices) {
    const next = plans.get((event as Readonly<Record<string, unknown>>)[field]);
    if (next !== undefined) follow(next, isRequest, slot, event);
  }
}

/** Adds to the plan what an event reaches that arrives at a port side. */
export function arrive(at: PortSide, kind: Kind, plan: Plan): void {
  const { runtimePort, isInner } = at;
  if (!isInner) {
    const { slots } = runtimePort.plan.hears;
    for (let slot: number | undefined = kind.slot; slot !== undefined; slot = slots.baseOf(slot)) {
      const listener = runtimePort.listeners?.[slot];
      if (listener !== undefined) plan.listeners.push(listener.refined?.(kind.slot) ?? listener);
    }
  }
  leave(runtimePort, !isInner, kind, plan);
}

function leave(runtimePort: RuntimePort, isInner: boolean, kind: Kind, plan: Plan): void {
  if (isInner) runtimePort.isInnerTraced = true;
  else runtimePort.isOuterTraced = true;

  const portChannels = runtimePort.endsAt(isInner);
  if (portChannels === undefined) return;

  const from = isInner ? runtimePort.inner : runtimePort.outer;
  for (const channel of eachChannel(portChannels)) {
    const next = planBehind(channel, kind, slotsOf(runtimePort, kind), plan);
    if (next === undefined) continue;
    if (channel.isOpen) arrive(channel.across(from)!, kind, next);
    else next.stops.push(channel);
  }
}

function slotsOf({ plan: { hears, says } }: RuntimePort, { isRequest }: Kind): Slots {
  return (hears.isRequest === isRequest ? hears : says).slots;
}

/**
 * The plan itself if the channel passes all events, the plan of one value if it selects, or none if the event cannot
 * pass.
 */
function planBehind({ selection }: RuntimeChannel, kind: Kind, slots: Slots, plan: Plan): Plan | undefined {
  if (selection === undefined || selection.isRequest !== kind.isRequest) return plan;
  if (!slots.isWithin(kind.slot, selection.slot)) return undefined;

  const { field, value } = selection;
  let choice = plan.choices.find((one) => one.field === field);
  if (choice === undefined) {
    choice = { field, plans: new Map() };
    plan.choices.push(choice);
  }

  let next = choice.plans.get(value);
  if (next === undefined) {
    next = emptyPlan();
    choice.plans.set(value, next);
  }

  return next;
}
