/** `selfman domains add` and `remove`, which change a release without its files. */
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { GivenDomain } from '../../../management/httpApi/index.ts';
import { type AppPlan, domainsMax } from '../index.ts';
import { isPublic, type StoredService } from '../service/index.ts';
import { mainServiceOf } from './givenDomains.ts';
import { routesOf } from './readers/routeFields.ts';

export type RoutedPlan = Pick<AppPlan, 'services' | 'remembered'>;

/** `name`: the service; missing: the one with the shortest path. Returns `plan` itself if that has the domain. */
export function withAddedDomain(plan: RoutedPlan, domain: string, name?: string): Result<RoutedPlan, string> {
  const open = plan.services.filter(isPublic);
  const service = name === undefined ? mainServiceOf(open) : open.find((one) => one.name === name);
  if (service === undefined)
    return failure(
      `no service${name ? ` ${name}` : ''} gets HTTP requests. To make one public: selfman deploy --domain SERVICE=${domain}`,
    );
  if (service.domains.includes(domain)) return success(plan);
  if (service.domains.length >= domainsMax)
    return failure(`${service.name} has ${domainsMax} domains. Remove one first`);

  // The services at other paths of the same site get it too.
  const site = service.domains.join();
  const isOfSite = (one: StoredService): boolean => one === service || (site !== '' && one.domains.join() === site);

  return withDomainsOf(plan, (one) => (isOfSite(one) ? [...one.domains, domain] : one.domains));
}

export function withoutDomain(plan: RoutedPlan, domain: string): Result<RoutedPlan, string> {
  const named = plan.services.filter(({ domains }) => domains.includes(domain));
  if (named.length === 0) return failure(`it has no domain ${domain}. selfman domains lists them`);

  // A service without domains would get requests for those of the others.
  const nameless = named.find(({ domains }) => domains.length === 1);
  const hasOthers = plan.services.some(({ domains }) => domains.some((one) => one !== domain));
  if (nameless !== undefined && hasOthers)
    return failure(
      `${domain} is the last domain of ${nameless.name}. Add another one first, or deploy with --forget-domains`,
    );

  return withDomainsOf(plan, ({ domains }) => domains.filter((one) => one !== domain));
}

function withDomainsOf(
  plan: RoutedPlan,
  domainsOf: (service: StoredService) => readonly string[],
): Result<RoutedPlan, string> {
  const services = plan.services.map((one) => ({ ...one, domains: domainsOf(one) }));
  const routes = services.flatMap(routesOf);
  const twice = routes.find((route, index) => routes.indexOf(route) !== index);
  if (twice !== undefined) return failure(`two services would have the address ${twice}. Give each its own domain`);

  const earlier = plan.remembered?.domains ?? [];
  const main = mainServiceOf(plan.services.filter((one) => domainsOf(one).length !== one.domains.length))!;
  const names = new Set([...earlier.map(({ service }) => service), main.name]);

  const domains = [...names].flatMap((name) => {
    const service = plan.services.find((one) => one.name === name);
    return service === undefined ? [] : rememberedOf(service, domainsOf(service), earlier);
  });
  return success({ services, remembered: { ...plan.remembered, domains: domains.length > 0 ? domains : undefined } });
}

function rememberedOf(
  before: StoredService,
  domains: readonly string[],
  earlier: readonly GivenDomain[],
): readonly GivenDomain[] {
  const own = earlier.filter(({ service }) => service === before.name);
  const entryFor = (domain: string): GivenDomain => ({
    service: before.name,
    domain,
    port: own[0]?.port,
    ...(before.domains.includes(domain) && { isInherited: true }),
  });

  return domains.map((domain) => own.find((one) => one.domain === domain) ?? entryFor(domain));
}
