import { assert, failure, type Result } from '../../base/index.ts';
import type { Attribute, Attributes } from '../attribute.ts';
import type { Recipient } from '../ref.ts';
import type { Instance } from './instance.ts';

/** The values and watchers of one component's attributes. It is created when the first attribute is set or watched. */
export class AttributeValues {
  readonly #types: Attributes;
  readonly #values: Map<string, unknown>;
  /** Watchers from outside. They remain when the component is set up again. */
  readonly #watches: Map<string, Set<Recipient<unknown>>>;
  /** Watchers of the component itself. They end with its setup. */
  readonly #own = new Map<string, Set<Recipient<unknown>>>();

  constructor(
    types: Attributes,
    values = new Map<string, unknown>(),
    watches = new Map<string, Set<Recipient<unknown>>>(),
  ) {
    this.#types = types;
    this.#values = values;
    this.#watches = watches;
  }

  get(name: string): unknown {
    return this.#values.has(name) ? this.#values.get(name) : this.#types[name]?.initial;
  }

  put(name: string, value: unknown): void {
    this.#values.set(name, value);
  }

  recipients(name: string): readonly Recipient<unknown>[] {
    return [...(this.#own.get(name) ?? []), ...(this.#watches.get(name) ?? [])];
  }

  watch(name: string, recipient: Recipient<unknown>, isOwn: boolean): () => void {
    const all = isOwn ? this.#own : this.#watches;
    // Two watches with the same recipient are separate watches.
    const one = { tell: (value: unknown) => recipient.tell(value) };
    const recipients = all.get(name) ?? new Set();
    all.set(name, recipients.add(one));
    return () => void recipients.delete(one);
  }

  /**
   * For the next setup, which can have another definition. Values that it does not know or refuses return to their
   * initial values.
   */
  anew(types: Attributes): AttributeValues {
    const kept = [...this.#values].filter(([name, value]) => types[name]?.type.accept(value).ok === true);
    return new AttributeValues(types, new Map(kept), this.#watches);
  }
}

export function attributeValue({ attributes, definition }: Instance, name: string): unknown {
  return attributes === undefined ? definition.attributes[name]?.initial : attributes.get(name);
}

/** Checks a value without setting it. Returns the accepted value, or why it is refused. */
export function offerValue({ definition, path }: Instance, name: string, value: unknown): Result<unknown, string> {
  const declared = definition.attributes[name];
  if (declared === undefined) return failure(`${path} has no attribute ${name}`);
  const accepted = declared.type.accept(value);
  return accepted.ok ? accepted : failure(`${path}@${name}: ${accepted.error}`);
}

/** Sets an accepted value without informing watchers. Returns false if the attribute already had it. */
export function putValue(instance: Instance, name: string, value: unknown): boolean {
  if (Object.is(attributeValue(instance, name), value)) return false;
  valuesOf(instance).put(name, value);
  instance.system.markChanged(instance);
  return true;
}

/** Informs the watchers of an attribute of its current value. */
export function announceValue(instance: Instance, name: string): void {
  const value = attributeValue(instance, name);
  for (const recipient of instance.attributes?.recipients(name) ?? []) recipient.tell(value);
}

export function setValue(instance: Instance, name: string, offered: unknown): Result<unknown, string> {
  const accepted = offerValue(instance, name, offered);
  if (accepted.ok && putValue(instance, name, accepted.value)) announceValue(instance, name);
  return accepted;
}

function valuesOf(instance: Instance): AttributeValues {
  return (instance.attributes ??= new AttributeValues(instance.definition.attributes));
}

/** An attribute as seen from outside its component. */
export class RuntimeAttribute implements Attribute<unknown> {
  readonly instance: Instance;
  readonly name: string;

  constructor(instance: Instance, name: string) {
    this.instance = instance;
    this.name = name;
  }

  get path(): string {
    return `${this.instance.path}@${this.name}`;
  }

  get(): unknown {
    return attributeValue(this.instance, this.name);
  }

  set(value: unknown): Result<unknown, string> {
    if (this.instance.state === 'destroyed') return failure(`${this.path} belongs to a component that was killed`);
    return setValue(this.instance, this.name, value);
  }

  watch(recipient: Recipient<unknown>): () => void {
    return valuesOf(this.instance).watch(this.name, recipient, false);
  }
}

/** Lets a component watch one of its own attributes. */
export function watchOwn(instance: Instance, name: string, recipient: Recipient<unknown>): void {
  assert(name in instance.definition.attributes, () => `${instance.path} has no attribute ${name}`);
  valuesOf(instance).watch(name, recipient, true);
}
