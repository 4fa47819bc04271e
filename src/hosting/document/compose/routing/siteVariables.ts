/** Coolify's `SERVICE_URL_SITE` and `SERVICE_FQDN_SITE`, which may end in a port. */
import { at, membersOf } from '../model/setting.ts';
import type { Draft } from '../service/draft.ts';
import { httpHintPattern } from '../service/processKeys.ts';

export interface SiteHint {
  readonly site: string;
  readonly port: string | undefined;
  /** The value of the variable, if that is a path. */
  readonly path: string;
}

/** Returns the sites that a service declares in its variables. */
export function sitesOf({ definition }: Draft): readonly SiteHint[] {
  return membersOf(at(definition, 'environment')).flatMap(({ key, text = '' }) => {
    const { site, port } = httpHintPattern.exec(key)?.groups ?? {};

    return site === undefined ? [] : { site, port, path: /^\/[\w./-]*$/.test(text) ? text : '/' };
  });
}

/** Returns the value of such a variable; undefined if its site has no domain. */
export function siteAddressOf(variable: string, drafts: readonly Draft[]): string | undefined {
  const { form, site = '' } = httpHintPattern.exec(variable)?.groups ?? {};
  const declaring = drafts.filter((draft) => sitesOf(draft).some((one) => one.site === site));
  const named = drafts.filter(({ service }) => service.name === site.toLowerCase().replaceAll('_', '-'));

  const owners = [declaring, named, drafts].find(({ length }) => length > 0) ?? [];
  const [domain] = owners.flatMap(({ service }) => service.domains);
  return domain && form === 'URL' ? `https://${domain}` : domain;
}
