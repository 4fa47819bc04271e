/** The paths and ports of the domains that one service was given. */
import type { GivenDomain } from '../../../management/httpApi/index.ts';
import { rootPath } from '../index.ts';
import type { ExtraAddress } from '../service/index.ts';

export interface ServiceAddresses {
  readonly domains: readonly string[];
  readonly path: string;
  /** Undefined: the file or the image names it. */
  readonly port: number | undefined;
  readonly extraAddresses: readonly ExtraAddress[] | undefined;
}

export function isSameAddress(a: Omit<GivenDomain, 'service'>, b: Omit<GivenDomain, 'service'>): boolean {
  return a.domain === b.domain && (a.path ?? rootPath) === (b.path ?? rootPath);
}

/** Whether a domain has the path and the port of its whole service. */
export function sharesPort({ path, hasOwnPort }: GivenDomain): boolean {
  return path === undefined && !hasOwnPort;
}

export function sharedPortIn(given: readonly GivenDomain[]): number | undefined {
  return given.find((one) => sharesPort(one) && one.port !== undefined)?.port;
}

/** Returns the domain whose path and port are those of the service, and so those of its health check. */
export function leadingDomainIn(given: readonly GivenDomain[]): GivenDomain | undefined {
  const shared = given.find(sharesPort);

  return shared === undefined ? given[0] : { ...shared, port: sharedPortIn(given) };
}

/** Adds or replaces a domain. The port of the first name of a service holds for each name without one of its own. */
export function withDomain(all: readonly GivenDomain[], added: GivenDomain): readonly GivenDomain[] {
  const own = all.filter(({ service }) => service === added.service);
  const old = own.find((one) => isSameAddress(one, added));
  const entry = entryFor(added, old, own);

  const others = all.map((one) =>
    own.includes(one) && sharesPort(one) && sharesPort(entry) ? { ...one, port: entry.port } : one,
  );
  return old === undefined ? [...others, entry] : others.with(all.indexOf(old), entry);
}

function entryFor(added: GivenDomain, old: GivenDomain | undefined, own: readonly GivenDomain[]): GivenDomain {
  const sharedPort = sharedPortIn(own);
  const port = added.port ?? old?.port;
  if (added.path !== undefined) return { ...added, port };

  const isFirst = own.find(sharesPort) === old || !own.some(sharesPort);
  const isShared = port === undefined || port === sharedPort || (isFirst && !old?.hasOwnPort);
  return isShared ? { ...added, port: port ?? sharedPort } : { ...added, port, hasOwnPort: true };
}

/** `given`: at least one. `ownPath`: the path for those that name none. */
export function addressesFor(given: readonly GivenDomain[], ownPath: string): ServiceAddresses {
  const { path = ownPath, port } = leadingDomainIn(given)!;
  const all = given.map((one) => ({ domain: one.domain, path: one.path ?? ownPath, port: one.port ?? port }));

  return splitAddresses(all, { path, port });
}

/** Separates the addresses with the path and the port of a service from its others. */
export function splitAddresses(all: readonly ExtraAddress[], main: Omit<ExtraAddress, 'domain'>): ServiceAddresses {
  const { path, port } = main;
  const isMain = (one: ExtraAddress): boolean => one.path === path && one.port === port;
  const extras = all.filter((one) => !isMain(one));

  return {
    domains: [...new Set(all.filter(isMain).map(({ domain }) => domain))],
    path,
    port,
    extraAddresses: extras.length > 0 ? extras : undefined,
  };
}
