/**
 * The key by which a NAT distinguishes traffic: only the inner address (endpoint-independent), the other host, or the
 * other host and its port. For `mapping`, it decides when a new outer port is used; for `filtering`, which senders are
 * let in.
 */
export type NatScope = 'endpoint' | 'host' | 'port';

/**
 * How a NAT chooses an outer port: the inner port, the next free one, or a random one. The first two are predictable.
 */
export type NatAllocation = 'preserving' | 'contiguous' | 'random';

/** A network address translator (NAT), of one of 27 types (Roverso, El-Ansary and Haridi 2009, NATCracker). */
export interface Nat {
  readonly mapping: NatScope;
  readonly filtering: NatScope;
  readonly allocation: NatAllocation;
}

/** The network access of a host: behind a NAT, or open. */
export type Access = Nat | 'open';

const scopes: readonly NatScope[] = ['endpoint', 'host', 'port'];
const allocations: readonly NatAllocation[] = ['preserving', 'contiguous', 'random'];

/** All 27 types: three kinds of mapping, of filtering and of port allocation. */
export const natTypes: readonly Nat[] = scopes.flatMap((mapping) =>
  scopes.flatMap((filtering) => allocations.map((allocation) => ({ mapping, filtering, allocation }))),
);

/**
 * How two hosts can connect over UDP, if a third party tells each the other's outer address: `direct` if one of them is
 * open, `punched` if each sends to the known address of the other, `foretold` if the port of a NAT must be predicted,
 * or not at all.
 */
export type Reach = 'direct' | 'punched' | 'foretold' | 'none';

/** The result is the same for (a, b) and (b, a). Outsiders know a NAT's mapping only if it is endpoint-independent. */
export function reachBetween(a: Access, b: Access): Reach {
  if (a === 'open' || b === 'open') return 'direct';

  const aIsKnown = a.mapping === 'endpoint';
  const bIsKnown = b.mapping === 'endpoint';
  if (aIsKnown && bIsKnown) return 'punched';
  if (aIsKnown) return reachKnown(a, b);
  if (bIsKnown) return reachKnown(b, a);
  return reachUnknown(a, b);
}

/** One address is known. The other host can send to it, and is let in unless its own unknown port matters. */
function reachKnown(known: Nat, other: Nat): Reach {
  if (known.filtering !== 'port') return 'punched';
  return isForetold(other) ? 'foretold' : 'none';
}

/** Neither address is known. The predicted port of one side must be enough to be let in. */
function reachUnknown(a: Nat, b: Nat): Reach {
  if (isForetold(a) && isForetold(b)) return 'foretold';
  if (!isForetold(a) && !isForetold(b)) return 'none';
  const [foretold, random] = isForetold(a) ? [a, b] : [b, a];
  if (foretold.filtering === 'port') return 'none';
  return foretold.mapping === 'port' && random.filtering === 'port' ? 'none' : 'foretold';
}

function isForetold({ allocation }: Nat): boolean {
  return allocation !== 'random';
}
