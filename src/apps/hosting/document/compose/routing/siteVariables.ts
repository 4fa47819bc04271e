/** Coolify's `SERVICE_URL_SITE` and `SERVICE_FQDN_SITE`, which may end in a port. */
import { at, membersOf } from '../model/setting.ts';
import type { Draft } from '../service/draft.ts';
import { httpHintPattern, sitePathPattern } from '../service/processKeys.ts';

export interface SiteHint {
  readonly site: string;
  readonly port: string | undefined;
  /** The value of the variable, if that is a path. */
  readonly path: string;
}

/** An item of a list is written with its name. */
const referencePattern = /^(\w+=)?\$\{?SERVICE_(URL|FQDN)_\w+\}?$/;

/** Returns the sites that a service declares in its variables. */
export function sitesOf({ definition, remembered }: Draft): readonly SiteHint[] {
  return membersOf(at(definition, 'environment')).flatMap(({ key, text = '', written = text }) => {
    const { site, port } = httpHintPattern.exec(key)?.groups ?? {};
    const isPath = sitePathPattern.test(text);

    // Other projects use such names for the addresses of internal services.
    const hasOwnValue = text !== '' && !isPath && !referencePattern.test(written);
    if (site === undefined || (hasOwnValue && remembered.followsHints)) return [];

    return { site, port, path: isPath ? text : '/' };
  });
}

/** Returns the value of such a variable; undefined if its site has no domain. */
export function siteAddressOf(variable: string, drafts: readonly Draft[]): string | undefined {
  const { form, site = '' } = httpHintPattern.exec(variable)?.groups ?? {};
  const declaring = drafts.filter((draft) => sitesOf(draft).some((one) => one.site === site));
  const named = drafts.filter(({ service }) => service.name === site.toLowerCase().replaceAll('_', '-'));

  const owners = [declaring, named, drafts].find(({ length }) => length > 0) ?? [];
  const [domain] = owners.flatMap((draft) => [...domainsAtPortOf(site, draft), ...draft.service.domains]);
  if (domain === undefined) return undefined;

  // Several services may share a site. Then it stands for the part that they have in common.
  const paths = new Set(drafts.flatMap(sitesOf).flatMap((one) => (one.site === site ? one.path : [])));
  const [path = '/'] = paths.size === 1 ? paths : [];

  return `${form === 'URL' ? 'https://' : ''}${domain}${path === '/' ? '' : path}`;
}

/** Returns the domains that lead to the port of a site, if that is not the port of its service. */
function domainsAtPortOf(site: string, draft: Draft): readonly string[] {
  const ports = sitesOf(draft).flatMap((one) => (one.site === site ? Number(one.port) : []));
  const { extraAddresses = [] } = draft.service;

  return extraAddresses.flatMap(({ domain, path, port }) => (path === '/' && ports.includes(port!) ? domain : []));
}
