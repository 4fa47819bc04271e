/** The domains that an application gets without its file: from `deploy --domain`, and below that of the policy. */

import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { domainPattern } from '../../../management/autopilot/document/index.ts';
import type { AppSetup, GivenDomain, Remembered } from '../../../management/httpApi/index.ts';
import { domainsMax, rootPath } from '../index.ts';
import { hasInstances, isPostgresImage, kindOf, type StoredService } from '../service/index.ts';
import { normalisedName } from './compose/names.ts';
import type { Open } from './fieldRow.ts';
import { addressesFor, isSameAddress, withDomain } from './givenAddresses.ts';
import { pathLengthMax } from './limits.ts';
import { adviceForDomain, routesOf, urlPathSchema } from './readers/routeFields.ts';
import { parsePort } from './readers/tcpFields.ts';

/** Without a service it means the one that gets the requests. */
export interface DomainOption extends Omit<GivenDomain, 'service'> {
  readonly service?: string | undefined;
}

export interface DomainRequest {
  readonly app: string;
  readonly options: readonly DomainOption[];
  readonly setup: AppSetup;
}

type Services = readonly Open<StoredService>[];

/** Reads `[SERVICE=]NAME[:PORT][/PATH]`. The port may also come last. */
export function parseDomainOption(text: string): Result<DomainOption, string> {
  if (text.includes('://')) return failure('Write only the host name, without https://.');

  const [, service, name = '', before, path, after] =
    /^(?:([^=/]+)=)?([^/]*?)(?::(\d+))?(?:(\/.*?)(?::(\d+))?)?$/s.exec(text)!;
  const domain = name.toLowerCase();
  const digits = before ?? after;
  const port = digits === undefined ? undefined : parsePort(digits);

  if (domain.length > pathLengthMax || !domainPattern.test(domain)) return failure(adviceForDomain(domain));
  if (before !== undefined && after !== undefined) return failure('Name only one port.');
  if (digits !== undefined && port === undefined) return failure('After the colon, name a port of the container.');
  if (path !== undefined && !isPlainPath(path))
    return failure('Write a path such as /api, without *, ? or spaces. It includes all paths below it.');

  // A final slash would leave out the path itself. A lone one comes from the address bar of a browser.
  const prefix = path?.replace(/\/$/, '');
  return success({
    service: service && normalisedName(service.toLowerCase(), 'service'),
    domain,
    port,
    ...(prefix && { path: prefix }),
  });
}

function isPlainPath(path: string): boolean {
  return urlPathSchema.safeParse(path).success && !/\/\/|\/\.\.?(\/|$)|:$/.test(path);
}

/** Returns the services of a plan with their domains, and what the next deployment must know of those. */
export function withDomains(
  planned: readonly StoredService[],
  request: DomainRequest,
): Result<{ services: readonly StoredService[]; remembered: Remembered }, string> {
  const services = planned.map((service) => ({ ...service }));
  const main = mainServiceOf(services);

  const domains = giveDomains(services, main, request);
  if (!domains.ok) return domains;

  const baseDomain = baseDomainOf(request.setup);
  const isNamed = main !== undefined && baseDomain !== undefined && needsName(main, services);
  if (isNamed) main.domains = [`${request.app}.${baseDomain}`];

  return success({ services, remembered: { domains: domains.value, baseDomain: isNamed ? baseDomain : undefined } });
}

/** Returns the service with the shortest path. */
export function mainServiceOf<Service extends StoredService>(services: readonly Service[]): Service | undefined {
  return services.filter(({ path }) => path !== '').sort((a, b) => a.path.length - b.path.length)[0];
}

/** A name stays when the policy changes. */
export function baseDomainOf({ remembered, baseDomain }: AppSetup): string | undefined {
  return remembered?.baseDomain ?? baseDomain;
}

/** A service without domains has those of the services at other paths, and would lose them with a name of its own. */
export function needsName(service: StoredService, all: Services): boolean {
  return (
    service.domains.length === 0 && all.every(({ path, domains }) => domains.length === 0 || path === service.path)
  );
}

/** Changes the services, and returns the domains to remember. Options add to the domains that their services have. */
export function giveDomains(
  services: Services,
  main: StoredService | undefined,
  { options, setup }: DomainRequest,
): Result<readonly GivenDomain[] | undefined, string> {
  const earlier = setup.remembered?.domains ?? [];
  const usual = main?.name ?? earlier[0]?.service;
  if (usual === undefined && options.some(({ service }) => service === undefined))
    return failure('No service gets HTTP requests. Name one: --domain SERVICE=NAME');

  const added = options.map(({ service = usual!, ...address }) => ({ service, ...address }));
  const isMoved = (old: GivenDomain): boolean => {
    const takers = added.filter((one) => isSameAddress(one, old));
    return takers.length > 0 && takers.every(({ service }) => service !== old.service);
  };

  const kept: readonly GivenDomain[] = [...earlier, ...inheritedDomains(added, earlier, setup)].filter(
    (old) => !isMoved(old),
  );
  const all = withFileDomains(added.reduce(withDomain, kept), services);
  if (all.length === 0) return success(undefined);

  // The next deployment takes the first one for the main service.
  all.sort((a, b) => Number(b.service === usual) - Number(a.service === usual));

  for (const name of new Set(all.map(({ service }) => service))) {
    const problem = giveTo(
      name,
      services,
      all.filter(({ service }) => service === name),
    );
    if (problem !== undefined) return failure(problem);
  }

  const routes = services.flatMap(routesOf);
  const twice = routes.find((route, index) => routes.indexOf(route) !== index);
  return twice === undefined
    ? success(all)
    : failure(`Two services would have the address ${twice}. Give each its own domain`);
}

/** Returns the live domains of the services that get their first one by an option. */
function inheritedDomains(
  added: readonly GivenDomain[],
  earlier: readonly GivenDomain[],
  { liveDomains = [] }: AppSetup,
): readonly GivenDomain[] {
  const names = (list: readonly GivenDomain[], name: string): boolean => list.some(({ service }) => service === name);

  return liveDomains
    .filter(({ service }) => names(added, service) && !names(earlier, service))
    .map((one) => ({ ...one, isInherited: true }));
}

/** A service that has inherited domains keeps following its file. */
function withFileDomains(given: readonly GivenDomain[], services: Services): GivenDomain[] {
  const isChosen = (domain: string): boolean => given.some((one) => isSameAddress(one, { domain }) && !one.isInherited);

  return given.flatMap((one) => {
    const ofFile = services.find(({ name }) => name === one.service)?.domains ?? [];
    if (!one.isInherited || ofFile.length === 0) return one;

    const isFirst = one === given.find(({ service, isInherited }) => service === one.service && isInherited);
    return isFirst ? ofFile.filter((domain) => !isChosen(domain)).map((domain) => ({ ...one, domain })) : [];
  });
}

function giveTo(name: string, services: Services, given: readonly GivenDomain[]): string | undefined {
  const able = services.filter((one) => hasInstances(one) && one.protocol === undefined && !isPostgres(one));
  const service = able.find((one) => one.name === name);
  if (service === undefined)
    return `${given[0]!.domain} is for ${name}, but the services for HTTP are ${able.map((one) => one.name).join(', ')}. Use --domain SERVICE=${given[0]!.domain}, or --forget-domains`;

  const { domains, path, port, extraAddresses } = addressesFor(given, service.path || rootPath);
  const namedPort = given.find((one) => one.port !== undefined)?.port;
  if (namedPort !== undefined && service.container === undefined)
    return `${name} listens at the port in PORT. Leave :${namedPort} out`;
  if (extraAddresses !== undefined && kindOf(service) === 'static')
    return `${name} is a static site, which has one path for all its domains`;
  if (given.length > domainsMax) return `${name} would have more than ${domainsMax} domains. Remove some first`;

  // The services at other paths of the same site move with it.
  const site = given.some((one) => one.path === undefined) ? service.domains.join() : '';
  for (const one of services)
    if (one === service || (site !== '' && one.domains.join() === site)) one.domains = domains;

  service.path = path;
  if (port !== undefined) Object.assign(service.container!, { port });
  if (extraAddresses !== undefined) service.extraAddresses = extraAddresses;
  return undefined;
}

/** It speaks no HTTP, and a domain would keep it from becoming a managed database. */
function isPostgres({ container }: StoredService): boolean {
  return container !== undefined && isPostgresImage(container.source);
}
