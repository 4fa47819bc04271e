import { type App, isRollingOut, releaseOf } from '../app.ts';
import { type Address, addressesIn, covers, overlaps, rootPath, textOfAddress } from './address.ts';

/** The right of an application to an address. It counts while the application names that address. */
export interface Claim extends Address {
  /** A later claim to the same address has a higher rank, and wins. */
  readonly rank: number;
  /** It was transferred, and counts although no live release has named the address yet. */
  readonly isPending?: true;
}

/** An address with its one application (DOMAIN-1). */
export interface Owner extends Address {
  readonly app: string;
}

/** An address that one application names, and another one has. */
export interface Conflict extends Address {
  readonly owner: string;
}

/** Returns who has the right to each address. */
export function ownersOf(apps: readonly App[]): readonly Owner[] {
  return resolve(apps, (app, claim) => claim.isPending === true || isNamed(claim, namedBy(app)));
}

/** Returns who gets the requests. After a transfer that is the former owner, until the new one is live there. */
export function recipientsOf(apps: readonly App[]): readonly Owner[] {
  return resolve(apps, (app, claim) => isNamed(claim, servedBy(app)));
}

/** Adds the names that lead to an application while no other one has them: `www.DOMAIN` and `APP.localhost`. */
export function withAliases(owners: readonly Owner[], apps: readonly App[]): readonly Owner[] {
  const aliases = [
    ...owners.map((owner) => ({ ...owner, domain: `www.${owner.domain}` })),
    ...apps.map(({ name }) => ({ domain: `${name}.localhost`, path: rootPath, app: name })),
  ];

  return [...owners, ...aliases.filter((alias) => ownerAt(owners, alias) === undefined)];
}

/** Returns the entry with the longest path that covers an address. */
export function ownerAt(owners: readonly Owner[], address: Address): Owner | undefined {
  return owners.filter((owner) => covers(owner, address)).sort((a, b) => b.path.length - a.path.length)[0];
}

/** Returns those of the addresses that an application other than `app` has. */
export function conflictsIn(addresses: readonly Address[], app: string, owners: readonly Owner[]): readonly Conflict[] {
  const conflicts = new Map<string, Conflict>();
  for (const address of addresses) {
    const owner = ownerAt(owners, address)?.app ?? app;
    if (owner !== app) conflicts.set(textOfAddress(address), { ...address, owner });
  }

  return [...conflicts.values()];
}

/** Returns the addresses of the live release. */
export function servedBy(app: App): readonly Address[] {
  return addressesIn(releaseOf(app, app.live));
}

/** Returns the addresses of the live release, and of the one that is replacing it. */
export function namedBy(app: App): readonly Address[] {
  const next = isRollingOut(app) ? releaseOf(app, app.rollout!.to) : undefined;

  return [...servedBy(app), ...addressesIn(next)];
}

export function isNamed(claim: Address, addresses: readonly Address[]): boolean {
  return addresses.some((address) => overlaps(claim, address));
}

function resolve(apps: readonly App[], counts: (app: App, claim: Claim) => boolean): readonly Owner[] {
  const claims = apps.flatMap((app) => {
    const own = app.claims?.filter((claim) => counts(app, claim)) ?? [];
    return own.map((claim) => ({ ...claim, app: app.name }));
  });
  const byDomain = new Map<string, Owner[]>();

  for (const { domain, path, app } of claims.sort((a, b) => b.rank - a.rank || compareNames(a, b))) {
    const known = byDomain.get(domain) ?? [];
    if (known.every((owner) => owner.path !== path)) byDomain.set(domain, [...known, { domain, path, app }]);
  }

  // The first application that names an address without an owner gets the whole domain.
  for (const { domain, path, app } of candidatesIn(apps)) {
    const known = byDomain.get(domain) ?? [];
    if (ownerAt(known, { domain, path }) === undefined)
      byDomain.set(domain, [...known, { domain, path: rootPath, app }]);
  }

  return [...byDomain.values()].flat();
}

/**
 * Returns all named addresses, those of live releases first. Among those the order is that of version 0.5.0, which had
 * no claims, so an upgrade changes no routing (DOMAIN-2).
 */
function candidatesIn(apps: readonly App[]): readonly Owner[] {
  const sorted = (addressesOf: (app: App) => readonly Address[]): readonly Owner[] =>
    apps
      .flatMap((app) => addressesOf(app).map((address) => ({ ...address, app: app.name })))
      .sort((a, b) => b.path.length - a.path.length || compareNames(a, b));

  return [...sorted(servedBy), ...sorted(namedBy)];
}

function compareNames(a: Owner, b: Owner): number {
  return Number(a.app > b.app) - Number(a.app < b.app);
}
