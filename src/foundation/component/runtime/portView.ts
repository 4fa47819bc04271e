import type { AnyOpenEvent, Slots } from '../openEvent.ts';
import type { Handler, RuntimePort } from './runtimePort.ts';

/** Access to the events of a runtime port by name: `port.on` or `port.emit`. */
class View {
  readonly #runtimePort: RuntimePort;

  constructor(runtimePort: RuntimePort) {
    this.#runtimePort = runtimePort;
  }

  static gateOf(view: View): RuntimePort {
    return view.#runtimePort;
  }
}

/** `port.on`: each property is a function that subscribes a handler. */
export class OnApi extends View {}

/** `port.emit`: each property is the function that sends the event along its route. */
export class EmitApi extends View {}

export type ViewClass<V> = new (runtimePort: RuntimePort) => V;

/**
 * Creates a class for one direction of a port type, with a getter for each event. Instances store only their runtime
 * port, so a component pays only for the events that it uses.
 */
export function onViewClass(names: readonly string[]): ViewClass<OnApi> {
  const Made = class extends OnApi {};
  for (const [slot, name] of names.entries()) {
    Object.defineProperty(Made.prototype, name, {
      get(this: View) {
        const runtimePort = View.gateOf(this);
        const on = (handler: Handler) => runtimePort.subscribe(slot, handler);
        const { slots } = runtimePort.plan.hears;
        if (!slots.isOpen(slot)) return on;

        const of = (type: AnyOpenEvent) => (handler: Handler) =>
          runtimePort.subscribe(slots.ofSubtype(slot, type), handler);
        return Object.assign(on, { of });
      },
      enumerable: true,
    });
  }
  return Made;
}

export function emitViewClass(slots: Slots): ViewClass<EmitApi> {
  const Made = class extends EmitApi {};
  for (const [slot, name] of slots.names.entries()) {
    Object.defineProperty(Made.prototype, name, {
      get: slots.isOpen(slot) ? openSender(slot) : sender(slot),
      enumerable: true,
    });
  }
  return Made;
}

/** Whether an event is open is determined once, and not at each send. */
function sender(slot: number): (this: View) => Handler {
  return function (this: View) {
    return View.gateOf(this).routeOf(slot).send;
  };
}

function openSender(slot: number): (this: View) => Handler {
  return function (this: View) {
    const runtimePort = View.gateOf(this);
    const { slots } = runtimePort.plan.says;
    const of = (type: AnyOpenEvent) => runtimePort.routeOf(slots.ofSubtype(slot, type)).send;
    return Object.assign(runtimePort.routeOf(slot).send, { of });
  };
}
