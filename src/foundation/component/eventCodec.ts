import { must, type Schema } from '../base/index.ts';
import type { AnyDefinition } from './definition.ts';
import type { AnyEvents } from './event.ts';
import { familySchema, isOpenEvent, type Refined } from './openEvent.ts';
import { OnApi } from './runtime/portView.ts';

/**
 * How an event travels to another thread or peer: its port, its name and its schema. Its index in the list identifies
 * it there.
 */
export interface EventCodec {
  readonly side: 'provides' | 'requires';
  readonly port: string;
  readonly event: string;
  /** It is an open event: the schema writes the subtype along with the payload. */
  readonly isOpen: boolean;
  readonly schema: Schema<unknown>;
}

/**
 * All events that a component receives, or sends, in an order that depends on the definition alone and so is the same
 * on all peers.
 */
export function crossingsOf(definition: AnyDefinition, direction: 'hears' | 'says'): readonly EventCodec[] {
  const eventCodecs: EventCodec[] = [];
  for (const side of ['provides', 'requires'] as const) {
    for (const [port, { requests, indications }] of Object.entries(definition[side])) {
      const events: AnyEvents = (side === 'provides') === (direction === 'hears') ? requests : indications;
      for (const [event, type] of Object.entries(events)) {
        const where = (): string =>
          `${definition.name}.${side}.${port}.${event} has no schema: declare it by event(schema) to use it in another thread or peer`;
        const own = must(type.schema, where);
        const isOpen = isOpenEvent(type);
        eventCodecs.push({ side, port, event, isOpen, schema: isOpen ? familySchema(type) : own });
      }
    }
  }
  return eventCodecs;
}

/** One port of the component that forwards events to another thread or peer, or that emits events from there. */
export interface PortEnd {
  readonly on: unknown;
  readonly emit: unknown;
}

/** Subscribes to an event that is to be forwarded. The payload fits the codec's schema. */
export function onDecoded({ on }: PortEnd, crossing: EventCodec, handler: (payload: unknown) => void): void {
  if (!crossing.isOpen) return (on as Readonly<Record<string, Hears>>)[crossing.event]!(handler);
  const runtimePort = OnApi.gateOf(on as OnApi);
  const { slots } = runtimePort.plan.hears;
  const root = must(slots.get(crossing.event), () => `${runtimePort.path} does not receive ${crossing.event}`);
  runtimePort.subscribeToFamily(root, (event, slot) => handler({ type: slots.typeOf(slot), event }));
}

/** Emits an event that arrived from another thread or peer, with the payload that the codec's schema decoded. */
export function emitDecoded({ emit }: PortEnd, { event: name, isOpen }: EventCodec, payload: unknown): void {
  const say = (emit as Readonly<Record<string, Says & { of(type: object): Says }>>)[name]!;
  if (!isOpen) return say(payload);
  const { type, event } = payload as Refined;
  say.of(type)(event);
}

type Hears = (handler: (payload: unknown) => void) => void;
type Says = (payload: unknown) => void;
