import type { Attributes } from '../attribute.ts';
import type { AnyDefinition, Definition, Upgrade } from '../definition.ts';
import type { Ports } from '../port.ts';

/**
 * Declares how the state of an earlier definition is converted to that of the definition that names this as its
 * `upgrade`; `down` converts it back. Upgrades form a chain: a component can be changed from any version of it to any
 * other.
 */
export function upgrade<P extends Ports, R extends Ports, I, S, A extends Attributes, F, T>(
  from: Definition<P, R, I, S, A, F>,
  up: (state: S) => T,
  down?: (state: NoInfer<T>) => S,
): Upgrade<S | F, T> {
  return {
    from: from as unknown as AnyDefinition,
    up: up as (state: never) => T,
    ...(down === undefined ? {} : { down }),
  };
}

type Migrate = (state: unknown) => unknown;
/** A definition, or the known facts about one that runs on another peer. */
type Version = Pick<AnyDefinition, 'name' | 'version'> & { readonly upgrade?: AnyDefinition['upgrade'] };

/** Converts the state of one definition to that of another, if upgrades connect them. */
export function migrationBetween(old: Version, next: AnyDefinition): Migrate | undefined {
  return upwards(old, next) ?? downwards(old, next);
}

function upwards(old: Version, next: AnyDefinition): Migrate | undefined {
  if (isSame(old, next)) return (state) => state;
  const last = next.upgrade;
  const first = last === undefined ? undefined : upwards(old, last.from);
  return first === undefined ? undefined : (state) => last!.up(first(state) as never);
}

function downwards(old: Version, next: AnyDefinition): Migrate | undefined {
  if (isSame(old, next)) return (state) => state;
  const first = old.upgrade;
  if (first?.down === undefined) return undefined;
  const rest = downwards(first.from, next);
  return rest === undefined ? undefined : (state) => rest(first.down!(state));
}

/** Compares by name and version, because another peer can have its own copy of the same definition. */
function isSame(one: Version, other: Version): boolean {
  return one === other || (one.name === other.name && one.version === other.version);
}
