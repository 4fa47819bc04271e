/** The single addresses in the labels of a service that has several paths or ports. */
import { domainPattern } from '../../../../../management/autopilot/document/index.ts';
import { domainsMax, rootPath } from '../../../index.ts';
import type { ExtraAddress } from '../../../service/index.ts';
import { urlPathSchema } from '../../readers/routeFields.ts';
import { parsePort } from '../../readers/tcpFields.ts';

/** By their names in lower case. */
export type Labels = ReadonlyMap<string, string>;

/** Each of the hosts has each of the paths. */
interface Router {
  readonly hosts: readonly string[];
  readonly paths: readonly string[];
  readonly port: number | undefined;
}

export const matcherPattern = /\b(Host|PathPrefix)\(([^()]*)\)/g;
/** A rule with H for `Host` and P for `PathPrefix`, in which all hosts have the same paths. */
const productPattern = /^(H|\(H(\|\|H)*\))(&&(P|\(P(\|\|P)*\)))?$|^P&&H$/;
const upstreamPattern = /^\s*(?:(\/[^\s*]*)\*\s+)?\{\{\s*upstreams(?:\s+http)?\s+(\d+)\s*\}\}\s*$/;

/** Returns undefined unless all labels are understood. A guess could open one port under the name of another. */
export function addressesInLabels(labels: Labels): readonly ExtraAddress[] | undefined {
  const routers = [...labels].flatMap(([name, value]) => [
    ...traefikRouters(name, value, labels),
    ...caddyRouters(name, value, labels),
  ]);
  const addresses = new Map<string, ExtraAddress>();

  for (const router of routers) {
    if (router === undefined || router.hosts.length === 0) return undefined;

    const { hosts, paths, port } = router;
    if (hosts.length * paths.length > domainsMax) return undefined;

    for (const address of hosts.flatMap((host) => paths.map((path) => ({ domain: domainOf(host), path, port })))) {
      const known = addresses.get(address.domain + address.path) ?? address;
      if (!isPublicDomain(address.domain) || !urlPathSchema.safeParse(address.path).success || known.port !== port)
        return undefined;

      addresses.set(address.domain + address.path, address);
    }
  }

  return addresses.size > 0 && addresses.size <= domainsMax ? [...addresses.values()] : undefined;
}

function traefikRouters(name: string, rule: string, labels: Labels): readonly (Router | undefined)[] {
  const [, router] = /^traefik\.http\.routers\.([^.]+)\.rule$/.exec(name) ?? [];
  if (router === undefined || isTraefikOff(labels)) return [];

  const portLabels = [...labels.keys()].filter((one) => /^traefik\.http\.services\..*\.server\.port$/.test(one));
  const service = labels
    .get(`traefik.http.routers.${router}.service`)
    ?.toLowerCase()
    .replace(/@docker$/, '');
  if (service === undefined && portLabels.length > 1) return [undefined];

  const portLabel = service === undefined ? portLabels[0] : `traefik.http.services.${service}.loadbalancer.server.port`;
  const port = portLabel === undefined ? undefined : parsePort(labels.get(portLabel) ?? '');
  if (portLabel !== undefined && port === undefined) return [undefined];

  const shapeOf = (text: string): string => text.replaceAll(matcherPattern, (all) => all[0]!).replaceAll(/\s/g, '');
  const alternatives = productPattern.test(shapeOf(rule)) ? [rule] : rule.split('||');

  return alternatives.map((one) => {
    const paths = wordsIn(argumentsIn([one], 'PathPrefix'));
    const hosts = wordsIn(argumentsIn([one], 'Host'));

    return productPattern.test(shapeOf(one))
      ? { hosts, paths: paths.length > 0 ? paths : [rootPath], port }
      : undefined;
  });
}

function caddyRouters(name: string, value: string, labels: Labels): readonly (Router | undefined)[] {
  const [, site] = /^(caddy(?:_\d+)?)\.(?:\d+_)?reverse_proxy(?:_\d+)?$/.exec(name) ?? [];
  if (site === undefined) return [];

  const [, path = rootPath, digits = ''] = upstreamPattern.exec(value) ?? [];
  const port = parsePort(digits);

  return [port === undefined ? undefined : { hosts: wordsIn([labels.get(site) ?? '']), paths: [path], port }];
}

export function isTraefikOff(labels: Labels): boolean {
  return /^(false|f|0)$/i.test(labels.get('traefik.enable') ?? '');
}

export function domainOf(host: string): string {
  return host.toLowerCase().replace(/^https?:\/\//, '');
}

export function isPublicDomain(domain: string): boolean {
  return domainPattern.test(domain) && !/(^|\.)localhost$/.test(domain);
}

export function argumentsIn(rules: readonly string[], matcher: 'Host' | 'PathPrefix'): readonly string[] {
  const matchers = rules.flatMap((rule) => [...rule.matchAll(matcherPattern)]);

  return matchers.flatMap(([, name, list]) => (name === matcher ? list! : []));
}

export function wordsIn(lists: readonly string[]): readonly string[] {
  return lists.flatMap((list) => list.match(/[^\s,`"]+/g) ?? []);
}
