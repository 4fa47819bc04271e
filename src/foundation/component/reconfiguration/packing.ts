import { assert, must } from '../../base/index.ts';
import type { AnyDefinition, AnyHandle } from '../definition.ts';
import { attributeValue, offerValue, putValue } from '../runtime/attributeValues.ts';
import { instanceBehind } from '../runtime/create.ts';
import type { Instance } from '../runtime/instance.ts';
import { migrationBetween } from './upgrade.ts';

/**
 * A component as data: its definition, attributes and state (Oz/K's packed localities; Lienhardt, Schmitt, Stefani
 * 2007). It can be stored, or sent to another system and unpacked there. It is plain data if its state is.
 */
export interface Packed<S> {
  readonly definition: string;
  readonly version: string;
  readonly attributes: Readonly<Record<string, unknown>>;
  readonly state: S;
}

export function pack(one: Instance): Packed<unknown> {
  const { name, version, attributes } = one.definition;
  const carried = must(
    one.setupResult.carried,
    () => `${one.path} returned no state from its set-up: it cannot be packed`,
  );
  return {
    definition: name,
    version,
    state: carried.dump(),
    attributes: Object.fromEntries(Object.keys(attributes).map((key) => [key, attributeValue(one, key)])),
  };
}

/** Gives a new component the state and attributes of a packed one. Attributes that it does not have are ignored. */
export function unpack(one: Instance, packed: Packed<unknown>): void {
  for (const [name, value] of Object.entries(packed.attributes)) {
    if (one.definition.attributes[name] === undefined) continue;
    const offered = offerValue(one, name, value);
    assert(offered.ok, () => (offered.ok ? '' : offered.error));
    putValue(one, name, offered.value);
  }

  const from = { name: packed.definition, version: packed.version };
  const migrate = migrationBetween(from, one.definition);
  const words = (): string => `no upgrade leads from ${from.name} ${from.version} to ${named(one.definition)}`;
  const carried = must(
    one.setupResult.carried,
    () => `${one.path} returned no state from its set-up: nothing is unpacked into it`,
  );
  carried.load(must(migrate, words)(packed.state));
}

/** Packs a component that keeps running. Undefined if it exports no state. */
export function packState(handle: AnyHandle): Packed<unknown> | undefined {
  const one = instanceBehind(handle);
  return one.setupResult.carried === undefined ? undefined : pack(one);
}

/** Loads a packed state into a component that is not started yet. Throws if no upgrade leads to its version. */
export function unpackState(handle: AnyHandle, packed: Packed<unknown>): void {
  unpack(instanceBehind(handle), packed);
}

/** Formats a definition for messages. */
export function named({ name, version }: AnyDefinition): string {
  return `${name} ${version}`;
}
