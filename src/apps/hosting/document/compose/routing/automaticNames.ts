import { isToolImage, isUsualHttpPort, type StoredService } from '../../../service/index.ts';
import { baseDomainOf, type DomainRequest, needsName } from '../../givenDomains.ts';
import { routesOf } from '../../readers/routeFields.ts';
import type { Draft } from '../service/draft.ts';
import { followedLabelsOf, httpPortOf, openPortOf } from './httpPort.ts';
import { hasHint, rankedServices } from './httpService.ts';
import { proxyLabelsOf } from './proxyLabels.ts';
import { sitesOf } from './siteVariables.ts';

/** The longest part of a host name. */
const labelLengthMax = 63;

type Address = Pick<StoredService, 'domains' | 'path' | 'extraAddresses'>;

/** Gives names to the services that have none, and that their file makes public. Returns the base domain if one has it. */
export function giveAutomaticNames(
  drafts: readonly Draft[],
  main: Draft | undefined,
  { app, setup }: DomainRequest,
): string | undefined {
  const services = drafts.map(({ service }) => service);
  const base = baseDomainOf(setup);
  const first = main !== undefined && needsName(main.service, services) ? [main] : [];
  const others = rankedServices(drafts).filter((draft) => draft.service.path === '' && isFurtherSite(draft));

  for (const draft of [...first, ...others]) {
    const { service, definition, findings } = draft;
    const label = draft === main ? app : `${service.name}-${app}`;
    const address = addressOf(draft, drafts, base && label.length <= labelLengthMax ? `${label}.${base}` : undefined);
    const obstacle = reasonToHide(draft) ?? (address && conflictOf(draft, address, drafts));

    if (address !== undefined && obstacle === undefined) Object.assign(service, address);
    else if (address !== undefined || (draft !== main && hasHint(draft)))
      findings.note(
        definition,
        `${service.name} gets no name${obstacle ? `, because ${obstacle}` : ''}. To make it public: --domain ${service.name}=NAME`,
      );
  }

  return services.some(({ domains }) => domains.some((domain) => domain.endsWith(`${app}.${base}`))) ? base : undefined;
}

/** A further open port is mostly that of a tool or another protocol, and often meant to stay behind a firewall. */
function isFurtherSite(draft: Draft): boolean {
  const { remembered, service, container } = draft;
  if (!remembered.followsHints) return false;
  if (hasHint(draft)) return true;

  const port = openPortOf(draft);
  const isPublished = service.publicPorts?.some(({ target }) => target === port) ?? false;
  return isPublished && isUsualHttpPort(port) && !isToolImage(container.source);
}

function reasonToHide(draft: Draft): string | undefined {
  const { guard } = proxyLabelsOf(draft) ?? {};
  if (guard !== undefined) return `Selfman does not apply ${guard}`;

  const port = draft.container.port ?? httpPortOf(draft);
  const mappings = draft.ports.filter(({ target }) => target === port);
  const isLocal = mappings.length > 0 && mappings.every(({ isRestricted }) => isRestricted);
  return isLocal && !hasHint(draft) ? 'its port is bound to one address' : undefined;
}

/** Services with the same site in their file share its domains, also those that an option has given. */
function addressOf(draft: Draft, drafts: readonly Draft[], automatic: string | undefined): Address | undefined {
  const labels = followedLabelsOf(draft);
  const siteOf = (one: Draft): string | undefined => followedLabelsOf(one)?.domains[0] ?? sitesOf(one)[0]?.site;
  const sibling =
    siteOf(draft) && drafts.find((one) => siteOf(one) === siteOf(draft) && one.service.domains.length > 0);

  // ENV-1: the hosts in labels are those of production.
  const ownDomains = (draft.project.environment === undefined && labels?.domains) || [];
  const domains = [sibling ? sibling.service.domains : [], ownDomains, automatic ? [automatic] : []].find(
    ({ length }) => length > 0,
  );
  const path = labels?.path ?? (draft.service.path || sitesOf(draft)[0]?.path || '/');
  const extraAddresses = ownDomains.length > 0 ? labels?.extraAddresses : undefined;
  return domains && { domains, path, ...(extraAddresses && { extraAddresses }) };
}

function conflictOf({ service }: Draft, address: Address, drafts: readonly Draft[]): string | undefined {
  const wanted = routesOf({ ...service, ...address });
  const other = drafts.find((one) => routesOf(one.service).some((route) => wanted.includes(route)));

  return other && `${other.service.name} has its address`;
}
