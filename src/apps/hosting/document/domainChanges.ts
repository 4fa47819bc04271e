/** `selfman domains add` and `remove`, which change a release without its files. */
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { GivenDomain } from '../../../management/httpApi/index.ts';
import { type AppPlan, domainsMax } from '../index.ts';
import { isPublic, type StoredService } from '../service/index.ts';
import { leadingDomainIn } from './givenAddresses.ts';
import { mainServiceOf } from './givenDomains.ts';
import { routesOf } from './readers/routeFields.ts';

export type RoutedPlan = Pick<AppPlan, 'services' | 'remembered' | 'inheritedNames'>;

/** `name`: the service; missing: the one with the shortest path. Returns `plan` itself if that has the domain. */
export function withAddedDomain(plan: RoutedPlan, domain: string, name?: string): Result<RoutedPlan, string> {
  const open = plan.services.filter(isPublic);
  const service = name === undefined ? mainServiceOf(open) : open.find((one) => one.name === name);
  if (service === undefined)
    return failure(
      `no service${name ? ` ${name}` : ''} gets HTTP requests. To make one public: selfman deploy --domain SERVICE=${domain}`,
    );
  if (service.domains.includes(domain)) return success(plan);
  if (namesOf(service).length >= domainsMax)
    return failure(`${service.name} has ${domainsMax} domains. Remove one first`);

  // The services at other paths of the same site get it too.
  const site = service.domains.join();
  const isOfSite = (one: StoredService): boolean => one === service || (site !== '' && one.domains.join() === site);

  const rest = withoutInherited(plan, domain);
  return withDomainsOf(rest, (one) => (isOfSite(one) ? { ...one, domains: [...one.domains, domain] } : one));
}

export function withoutDomain(plan: RoutedPlan, domain: string): Result<RoutedPlan, string> {
  if (plan.inheritedNames?.includes(domain)) return success(withoutInherited(plan, domain));

  const named = plan.services.filter((one) => namesOf(one).includes(domain));
  if (named.length === 0) return failure(`it has no domain ${domain}. selfman domains lists them`);

  // A service without domains would get requests for those of the others.
  const nameless = named.find(({ domains }) => domains.join() === domain);
  const hasOthers = plan.services.flatMap(namesOf).some((one) => one !== domain);
  if (nameless !== undefined && hasOthers)
    return failure(
      `${domain} is the last domain of ${nameless.name}. Add another one first, or deploy with --forget-domains`,
    );

  return withDomainsOf(plan, (service) => {
    if (!named.includes(service)) return service;

    const extras = service.extraAddresses?.filter((one) => one.domain !== domain);
    const domains = service.domains.filter((one) => one !== domain);
    return { ...service, domains, extraAddresses: extras?.length ? extras : undefined };
  });
}

function withoutInherited({ services, remembered, inheritedNames }: RoutedPlan, domain: string): RoutedPlan {
  const others = inheritedNames?.filter((name) => name !== domain);

  return { services, remembered, inheritedNames: others?.length ? others : undefined };
}

function namesOf({ domains, extraAddresses = [] }: StoredService): readonly string[] {
  return [...domains, ...extraAddresses.map(({ domain }) => domain)];
}

/** `change` returns the service itself if that stays as it is. */
function withDomainsOf(
  plan: RoutedPlan,
  change: (service: StoredService) => StoredService,
): Result<RoutedPlan, string> {
  const services = plan.services.map(change);
  const routes = services.flatMap(routesOf);
  const twice = routes.find((route, index) => routes.indexOf(route) !== index);
  if (twice !== undefined) return failure(`two services would have the address ${twice}. Give each its own domain`);

  const earlier = plan.remembered?.domains ?? [];
  const main = mainServiceOf(services.filter((one) => !plan.services.includes(one)))!;
  const names = new Set([...earlier.map(({ service }) => service), main.name]);

  const domains = [...names].flatMap((name) => {
    const service = plan.services.find((one) => one.name === name);
    return service === undefined ? [] : rememberedOf(service, change(service), earlier);
  });
  const remembered = { ...plan.remembered, domains: domains.length > 0 ? domains : undefined };

  return success({ services, remembered, inheritedNames: plan.inheritedNames });
}

function rememberedOf(
  before: StoredService,
  after: StoredService,
  earlier: readonly GivenDomain[],
): readonly GivenDomain[] {
  const service = before.name;
  const own = earlier.filter((one) => one.service === service);
  const { isInherited: _isInherited, ...leading } = leadingDomainIn(own) ?? { isInherited: undefined };

  const ofDomains = after.domains.map(
    (domain): GivenDomain => ({
      ...leading,
      service,
      domain,
      ...(before.domains.includes(domain) && { isInherited: true }),
    }),
  );
  const ofExtras =
    after.extraAddresses?.map((address): GivenDomain => ({ service, ...address, isInherited: true })) ?? [];
  const isEntryOf = (entry: GivenDomain, { domain, path = before.path }: GivenDomain): boolean =>
    entry.domain === domain && (entry.path ?? before.path) === path;

  return [...ofDomains, ...ofExtras].map((one) => own.find((entry) => isEntryOf(entry, one)) ?? one);
}
