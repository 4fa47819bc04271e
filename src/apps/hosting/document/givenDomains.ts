/** The domains that an application gets without its file: from `deploy --domain`, and below that of the policy. */

import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { domainPattern } from '../../../management/autopilot/document/index.ts';
import type { AppSetup, GivenDomain, Remembered } from '../../../management/httpApi/index.ts';
import { domainsMax } from '../index.ts';
import { hasInstances, isPostgresImage, type StoredService } from '../service/index.ts';
import { normalisedName } from './compose/names.ts';
import type { Open } from './fieldRow.ts';
import { pathLengthMax } from './limits.ts';
import { adviceForDomain, routesOf } from './readers/routeFields.ts';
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

/** Reads `[SERVICE=]NAME[:PORT]`. */
export function parseDomainOption(text: string): Result<DomainOption, string> {
  const [, service, domain = '', digits] = /^(?:([^=]+)=)?(.*?)(?::(\d+))?$/s.exec(text.toLowerCase())!;
  const port = digits === undefined ? undefined : parsePort(digits);
  if (domain.includes('/')) return failure('Write only the host name, without https:// or a path.');
  if (domain.length > pathLengthMax || !domainPattern.test(domain)) return failure(adviceForDomain(domain));
  if (digits !== undefined && port === undefined) return failure('After the colon, name a port of the container.');

  return success({ service: service && normalisedName(service, 'service'), domain, port });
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

  const added = options.map(({ service = usual!, domain, port }) => ({
    service,
    domain,
    port: port ?? earlier.find((one) => one.service === service)?.port,
  }));
  const kept = [...earlier, ...inheritedDomains(added, earlier, setup)].flatMap((old) => {
    const own = added.filter(({ service }) => service === old.service);
    const isMoved =
      added.some(({ domain }) => domain === old.domain) && own.every(({ domain }) => domain !== old.domain);

    return isMoved
      ? []
      : (own.find(({ domain }) => domain === old.domain) ?? { ...old, port: own[0]?.port ?? old.port });
  });
  const all = withFileDomains([...new Set([...kept, ...added])], services);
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
  const isChosen = (domain: string): boolean => given.some((one) => one.domain === domain && !one.isInherited);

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

  const [port, otherPort] = new Set(given.flatMap((one) => one.port ?? []));
  if (otherPort !== undefined) return `${name} gets its requests at one port, not at ${port} and ${otherPort}`;
  if (port !== undefined && service.container === undefined)
    return `${name} listens at the port in PORT. Leave :${port} out`;
  if (port !== undefined) Object.assign(service.container!, { port });

  // The services at other paths of the same site move with it.
  const site = service.domains.join();
  const domains = [...new Set(given.map(({ domain }) => domain))];
  if (domains.length > domainsMax) return `${name} would have more than ${domainsMax} domains. Remove some first`;

  for (const one of services)
    if (one === service || (site !== '' && one.domains.join() === site)) one.domains = domains;

  service.path ||= '/';
  return undefined;
}

/** It speaks no HTTP, and a domain would keep it from becoming a managed database. */
function isPostgres({ container }: StoredService): boolean {
  return container !== undefined && isPostgresImage(container.source);
}
