import type { AnyEvents } from '../event.ts';
import { Slots } from '../openEvent.ts';
import type { AnyPort } from '../port.ts';
import { type EmitApi, emitViewClass, type OnApi, onViewClass, type ViewClass } from './portView.ts';

/** One direction of a port type. Each event has a slot, so routes and handlers are found by number. */
export interface Way {
  readonly isRequest: boolean;
  readonly names: readonly string[];
  readonly slots: Slots;
  readonly On: ViewClass<OnApi>;
  readonly Emit: ViewClass<EmitApi>;
}

/** The data that the runtime derives from a port type, once for all ports of that type. */
export interface Signature {
  readonly requests: Way;
  readonly indications: Way;
}

const known = new WeakMap<AnyPort, Signature>();

export function signatureOf(type: AnyPort): Signature {
  let signature = known.get(type);
  if (signature === undefined) {
    signature = { requests: wayOf(type.requests, true), indications: wayOf(type.indications, false) };
    known.set(type, signature);
  }
  return signature;
}

function wayOf(events: AnyEvents, isRequest: boolean): Way {
  const slots = new Slots(events);
  const names = [...slots.names];
  return { isRequest, names: slots.names, slots, On: onViewClass(names), Emit: emitViewClass(slots) };
}
