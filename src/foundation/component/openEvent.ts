import { assert, list, MalformedError, must, type Schema, text } from '../base/index.ts';
import type { EventType, PayloadOf } from './event.ts';

declare const family: unique symbol;

/**
 * An event that can have subtypes. A port with this event carries all subtypes too, including those declared elsewhere.
 */
export interface OpenEventType<P, F extends string = string> extends EventType<P> {
  readonly [family]?: (value: F) => F;
  readonly name: string;
  /** The event that this one is a subtype of. */
  readonly base: AnyOpenEvent | undefined;
  /** The subtypes that have a schema, by name. Other peers identify them by it. */
  readonly subtypes: ReadonlyMap<string, AnyOpenEvent>;
}

// Its payload and family are invariant, so that "any open event" can only be said with any.
// biome-ignore lint/suspicious/noExplicitAny: see above.
export type AnyOpenEvent = OpenEventType<any, any>;

/** Declares the root of a family of events: `openEvent('message', event<{ to: Address }>())`. */
export function openEvent<const F extends string, P>(name: F, { schema }: EventType<P>): OpenEventType<P, F> {
  return declared<P, F>(name, undefined, schema);
}

/**
 * Declares a subtype of `base` with additional fields. Subscribers of `base` receive it too, as a `base`. If both have
 * a schema, the event can be sent to another thread or peer: the fields of `base` are written first, then the
 * additional ones.
 */
export function subtype<P, F extends string, Q>(
  base: OpenEventType<P, F>,
  name: string,
  { schema: more }: EventType<Q>,
): OpenEventType<P & Q, F> {
  const schema = base.schema && more && refined(base.schema, more);
  const made = declared<P & Q, F>(name, base, schema);
  if (schema === undefined) return made;

  const known = base.subtypes as Map<string, AnyOpenEvent>;
  assert(
    !known.has(name),
    () => `${base.name} already has a subtype ${name}: use another name, because other peers identify it by name`,
  );
  known.set(name, made);
  return made;
}

function declared<P, F extends string>(
  name: string,
  base: AnyOpenEvent | undefined,
  schema: Schema<P> | undefined,
): OpenEventType<P, F> {
  return { name, base, subtypes: new Map(), ...(schema && { schema }) };
}

function refined<P, Q>(base: Schema<P>, more: Schema<Q>): Schema<P & Q> {
  return {
    write: (writer, value) => {
      base.write(writer, value);
      more.write(writer, value);
    },
    read: (reader) => ({ ...base.read(reader), ...more.read(reader) }),
  };
}

/** An open event on its way to another thread or peer: its subtype and its payload. */
export interface Refined {
  readonly type: AnyOpenEvent;
  readonly event: unknown;
}

const names = list(text);

/** The schema for a whole family: the names from the root to the subtype, then the payload by the subtype's schema. */
export function familySchema(root: AnyOpenEvent): Schema<unknown> {
  return {
    write: (writer, value) => {
      const { type, event } = value as Refined;
      const schema = must(
        type.schema,
        () => `${type.name} has no schema: declare it by event(schema) to use it in another thread or peer`,
      ) as Schema<unknown>;
      names.write(writer, namesOf(type));
      schema.write(writer, event);
    },
    read: (reader) => {
      let type = root;
      for (const name of names.read(reader)) {
        const found = type.subtypes.get(name);
        if (found === undefined) throw new MalformedError(`${name} is not a known subtype of ${type.name}`);
        type = found;
      }
      return { type, event: (type.schema as Schema<unknown>).read(reader) };
    },
  };
}

function namesOf({ base, name }: AnyOpenEvent): readonly string[] {
  return base === undefined ? [] : [...namesOf(base), name];
}

/** `port.on.message.of(Ping)`: subscribes to one subtype and to the subtypes of that. */
export type SubtypesHeard<E> =
  E extends OpenEventType<infer P, infer F>
    ? { of<T extends P>(type: OpenEventType<T, F>): (handler: (event: T) => void) => void }
    : unknown;

/** `port.emit.message.of(Ping)`: returns the function that sends that subtype. Get it once and call it often. */
export type SubtypesSaid<E> =
  E extends OpenEventType<infer P, infer F>
    ? { of<T extends P>(type: OpenEventType<T, F>): (event: PayloadOf<OpenEventType<T, F>>) => void }
    : unknown;

export function isOpenEvent(type: object): type is AnyOpenEvent {
  return 'base' in type;
}

/**
 * The slots for one direction of a port type: one for each of its events, and one for each subtype from its first use.
 */
export class Slots {
  /** The name of each slot, and the slot of its base event. */
  readonly names: string[];
  readonly #bases: (number | undefined)[] = [];
  readonly #bySubtype: (Map<AnyOpenEvent, number> | undefined)[];
  readonly #types: (AnyOpenEvent | undefined)[];
  readonly #byName: ReadonlyMap<string, number>;

  constructor(events: Readonly<Record<string, object>>) {
    this.names = Object.keys(events);
    this.#byName = new Map(this.names.map((name, slot) => [name, slot]));
    this.#types = Object.values(events).map((type) => (isOpenEvent(type) ? type : undefined));
    this.#bySubtype = Object.values(events).map((type, slot) =>
      isOpenEvent(type) ? new Map([[type, slot]]) : undefined,
    );
  }

  get(name: string): number | undefined {
    return this.#byName.get(name);
  }

  isOpen(slot: number): boolean {
    return this.#bySubtype[slot] !== undefined;
  }

  /** The slot of a subtype of the event that the port declares at `slot`. */
  ofSubtype(slot: number, type: AnyOpenEvent): number {
    const known = this.#bySubtype[slot]!;
    const found = known.get(type);
    if (found !== undefined) return found;

    const { base } = type;
    assert(base !== undefined, () => `${type.name} is not a subtype of the event ${this.names[slot]}`);

    const baseSlot = this.ofSubtype(slot, base);
    const added = this.names.push(`${this.names[slot]} of ${type.name}`) - 1;
    this.#bases[added] = baseSlot;
    this.#types[added] = type;
    known.set(type, added);
    return added;
  }

  /** The open event of a slot. */
  typeOf(slot: number): AnyOpenEvent | undefined {
    return this.#types[slot];
  }

  /** The slot of the base event of this slot's event. */
  baseOf(slot: number): number | undefined {
    return this.#bases[slot];
  }

  isWithin(slot: number, base: number): boolean {
    return slot === base || (this.#bases[slot] !== undefined && this.isWithin(this.#bases[slot], base));
  }
}
