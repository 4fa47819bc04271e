import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { App, AppPlan } from '../app.ts';
import { claimsPendingMax } from '../limits.ts';
import { type Address, addressesIn, covers, textOfAddress } from './address.ts';
import {
  type Claim,
  conflictsIn,
  isNamed,
  namedBy,
  type Owner,
  ownerAt,
  ownersOf,
  servedBy,
  withAliases,
} from './owners.ts';

/**
 * Records which addresses an application owns, so that it keeps them when another one names them too. Removes the claims
 * that cannot count again. Returns the same application if nothing changes.
 */
export function withClaims(app: App, apps: readonly App[], owners: readonly Owner[]): App {
  // Restored applications are stopped, and arrive one after the other. The first must not claim for itself.
  if (app.isStopped) return app;

  const before = app.claims ?? [];
  const owned = owners.filter((owner) => owner.app === app.name);
  const mayReturn = (claim: Claim): boolean =>
    conflictsIn([claim], app.name, owners).length === 0 && isNamed(claim, app.releases.flatMap(addressesIn));

  const kept = before.flatMap((claim): Claim[] => {
    const { isPending, ...settled } = claim;
    // DOMAIN-3: a rollback must not revive a claim to an address that has got another owner.
    if (!isPending) return isNamed(claim, namedBy(app)) || mayReturn(claim) ? [claim] : [];
    if (!owned.some((owner) => isSame(owner, claim))) return [];

    return [isNamed(claim, servedBy(app)) ? settled : claim];
  });

  const unclaimed = owned.filter((owner) => !before.some((claim) => isSame(owner, claim)));
  const claims = [...kept, ...unclaimed.map((owner) => nextClaim(owner, apps))];

  return claims.length === before.length && claims.every((claim, i) => claim === before[i]) ? app : { ...app, claims };
}

/** Returns why a plan cannot be deployed. An application may go on naming an address that it has lost (DOMAIN-2). */
export function addressProblem(
  name: string,
  plan: AppPlan,
  apps: readonly App[],
  remedy: string = `Remove it from the domains of ${name}`,
): string | undefined {
  const app = apps.find((one) => one.name === name);
  const known = app === undefined ? [] : namedBy(app);
  const added = addressesIn(plan).filter((address) => !known.some((one) => covers(one, address)));

  const [conflict] = conflictsIn(added, name, withAliases(ownersOf(apps), apps));
  if (conflict === undefined) return undefined;

  const address = textOfAddress(conflict);
  const advice = `${remedy}, or run: selfman domains transfer ${address} ${name}`;
  return `${address} belongs to the application ${conflict.owner}. ${advice}`;
}

/** Makes `receiver` the owner of an address. `apps` need not have the receiver. */
export function withTransfer(receiver: App, address: Address, apps: readonly App[]): Result<App, string> {
  const owner = ownerAt(withAliases(ownersOf(apps), apps), address);
  if (owner === undefined)
    return failure(`${textOfAddress(address)} has no owner. The first application that is deployed with it gets it`);
  if (owner.app === receiver.name) return success(receiver);

  const others = receiver.claims?.filter((claim) => !isSame(claim, address)) ?? [];
  if (others.filter(({ isPending }) => isPending).length >= claimsPendingMax)
    return failure(`${receiver.name} does not use ${claimsPendingMax} addresses that it was given. Deploy it first`);

  return success({ ...receiver, claims: [...others, { ...nextClaim(address, apps), isPending: true }] });
}

/** Whether an application was only created to receive this address. A mistyped name gives such a record. */
export function isOnlyReceiverOf(app: App, address: Address): boolean {
  const { releases, secrets, removal, claims = [] } = app;
  const isEmpty = releases.length === 0 && Object.keys(secrets).length === 0 && removal === undefined;

  return isEmpty && claims.every((claim) => isSame(claim, address));
}

/** Returns a restored application whose claims take nothing from one that runs (DOMAIN-3). */
export function withRestoredClaims(restored: App, present: readonly App[]): App {
  const own = present.find(({ name }) => name === restored.name)?.claims ?? [];
  const running = ownersOf(present.filter(({ isStopped, name }) => !isStopped || name === restored.name));

  const isFree = (claim: Claim): boolean => conflictsIn([claim], restored.name, running).length === 0;
  const saved = restored.claims?.filter((claim) => isFree(claim) && !own.some((one) => isSame(one, claim))) ?? [];
  const claims = [...own, ...saved];

  return claims.length === 0 && restored.claims === undefined ? restored : { ...restored, claims };
}

function nextClaim({ domain, path }: Address, apps: readonly App[]): Claim {
  const rivals = apps.flatMap(({ claims = [] }) => claims.filter((claim) => isSame(claim, { domain, path })));

  return { domain, path, rank: Math.max(0, ...rivals.map(({ rank }) => rank)) + 1 };
}

function isSame(a: Address, b: Address): boolean {
  return a.domain === b.domain && a.path === b.path;
}
