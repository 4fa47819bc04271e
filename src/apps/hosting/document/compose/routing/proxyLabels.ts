/** The settings by which Traefik, caddy-docker-proxy and nginx-proxy find a container. */
import { type ServiceAddresses, splitAddresses } from '../../givenAddresses.ts';
import { parsePort } from '../../readers/tcpFields.ts';
import { at, membersOf } from '../model/setting.ts';
import type { Draft } from '../service/draft.ts';
import {
  addressesInLabels,
  argumentsIn,
  domainOf,
  isPublicDomain,
  isTraefikOff,
  type Labels,
  matcherPattern,
  wordsIn,
} from './labelAddresses.ts';

export interface ProxyLabels extends ServiceAddresses {
  /** A label that may keep visitors out, and that the ingress does not apply. */
  readonly guard: string | undefined;
  /** They name only hosts for one machine, or hosts that are no plain names. Then they make nothing public. */
  readonly isLocal: boolean;
}

const harmlessMiddlewares = /^(redirectscheme|redirectregex|compress|headers|buffering|retry|ratelimit|contenttype)\b/;
const harmlessDirectives = /^caddy(_\d+)?($|\.(\d+_)?(reverse_proxy|encode|header|tls|log|redir|request_body)(\b|_\d))/;
const portLabels = /^traefik\.http\.services\..*\.loadbalancer\.server\.port$|^caddy.*reverse_proxy(_\d+)?$/;
const publicEntryPoints = /^(\s*(web|web-?secure|https?)\s*(,|$))+$/;

/** Returns undefined if a service has none. */
export function proxyLabelsOf({ definition, environment }: Draft): ProxyLabels | undefined {
  const labels = labelsIn(definition);
  const valuesOf = (pattern: RegExp): string[] =>
    [...labels].flatMap(([name, value]) => (pattern.test(name) ? value : []));
  const variable = (name: string): string[] => [environment.get(name)?.text ?? []].flat();

  const rules = isTraefikOff(labels) ? [] : valuesOf(/^traefik\.http\.routers\.[^.]+\.rule$/);
  const hosts = wordsIn([...argumentsIn(rules, 'Host'), ...valuesOf(/^caddy(_\d+)?$/), ...variable('VIRTUAL_HOST')]);

  const isForLan = variable('NETWORK_ACCESS').includes('internal');
  const guard = isForLan ? 'NETWORK_ACCESS' : [...labels].find(([name, value]) => isGuard(name, value, labels))?.[0];
  if (hosts.length + rules.length === 0 && guard === undefined) return undefined;

  const domains = hosts.map(domainOf).filter(isPublicDomain);
  const paths = rules.length > 0 ? pathsIn(rules) : wordsIn(variable('VIRTUAL_PATH'));
  const ports = [...valuesOf(portLabels), ...variable('VIRTUAL_PORT')].map(
    (text) => /\b(\d+)\W*$/.exec(text)?.[1] ?? '',
  );

  const routingGuard =
    routingGuardOf(paths, ports) ?? [...labels].find(([name, value]) => hasCaddyMatcher(name, value))?.[0];
  const addresses = routingGuard === undefined ? undefined : addressesInLabels(labels);
  if (addresses !== undefined) {
    const [main] = addresses.toSorted((a, b) => a.path.length - b.path.length);
    return { ...splitAddresses(addresses, main!), guard, isLocal: false };
  }

  return {
    domains: [...new Set(domains)],
    path: paths[0] ?? '/',
    port: parsePort(ports[0] ?? ''),
    extraAddresses: undefined,
    guard: guard ?? routingGuard,
    isLocal: guard === undefined && hosts.length > 0 && domains.length === 0,
  };
}

function hasCaddyMatcher(name: string, value: string): boolean {
  return name.startsWith('caddy') && name.includes('reverse_proxy') && /^\s*[/@]/.test(value);
}

/** Returns the paths that the rules make public. A rule without a path covers the other rules only for its own hosts. */
function pathsIn(rules: readonly string[]): readonly string[] {
  const whole = rules.filter((rule) => !rule.includes('PathPrefix'));
  const wholeHosts = wordsIn(argumentsIn(whole, 'Host'));
  const isCovered = (rule: string): boolean =>
    whole.length > 0 && wordsIn(argumentsIn([rule], 'Host')).every((host) => wholeHosts.includes(host));

  const others = rules.filter((rule) => !isCovered(rule));
  return [...(whole.length > 0 ? ['/'] : []), ...wordsIn(argumentsIn(others, 'PathPrefix'))];
}

/** Merging several paths or ports would open one under the name of another. */
function routingGuardOf(paths: readonly string[], ports: readonly string[]): string | undefined {
  if (new Set(paths).size > 1 || paths.some((path) => !path.startsWith('/'))) return 'PathPrefix';

  return new Set(ports).size > 1 ? 'labels with several ports' : undefined;
}

/** The labels for Swarm are still a list. */
function labelsIn(definition: Draft['definition']): Labels {
  const groups = [at(definition, 'labels'), at(definition, 'deploy', 'labels')];
  const pairs = groups.flatMap((group) => [
    ...membersOf(group).map(({ key, text }) => [key, text]),
    ...(group?.items ?? []).map(({ text = '' }) => text.split(/=(.*)/s)),
  ]);

  return new Map(pairs.map(([name = '', value = '']) => [name.toLowerCase(), value]));
}

/** Only what is known to be harmless counts as that. A middleware from elsewhere may well be a login. */
function isGuard(name: string, value: string, labels: Labels): boolean {
  if (name.startsWith('caddy')) return !harmlessDirectives.test(name) || name.includes('client_auth');
  if (/^(traefik|swag|tinyauth|pangolin).*(auth|whitelist|allowlist|tls\.options)\b/.test(name)) return true;

  switch (/^traefik\.http\.routers\.[^.]+\.(\w+)$/.exec(name)?.[1]) {
    case 'rule':
      return /[^\s&|()]/.test(value.replaceAll(matcherPattern, ''));
    case 'entrypoints':
      return !publicEntryPoints.test(value);
    case 'middlewares':
      return !wordsIn([value]).every((middleware) => isHarmless(middleware, labels));
    default:
      return false;
  }
}

function isHarmless(middleware: string, labels: Labels): boolean {
  const start = `traefik.http.middlewares.${middleware.toLowerCase().replace(/@docker$/, '')}.`;
  const settings = [...labels.keys()].filter((name) => name.startsWith(start));

  return settings.length > 0 && settings.every((name) => harmlessMiddlewares.test(name.slice(start.length)));
}
