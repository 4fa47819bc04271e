/** The settings by which Traefik, caddy-docker-proxy and nginx-proxy find a container. */
import type { AuthUser } from '../../../service/index.ts';
import { type ServiceAddresses, splitAddresses } from '../../givenAddresses.ts';
import { parsePort } from '../../readers/tcpFields.ts';
import { at, membersOf, type Setting } from '../model/setting.ts';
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
import { loginInLabels, optionsOf } from './labelLogins.ts';

export interface ProxyLabels extends ServiceAddresses {
  /** A label that may keep visitors out, and that the ingress does not apply. */
  readonly guard: string | undefined;
  /** The users of a login that the ingress applies. */
  readonly users: readonly AuthUser[] | undefined;
  /** They name only hosts for one machine, or hosts that are no plain names. Then they make nothing public. */
  readonly isLocal: boolean;
}

const harmlessMiddlewares = /^(redirectscheme|redirectregex|compress|headers|buffering|retry|ratelimit|contenttype)\b/;
const harmlessDirectives = /^caddy(_\d+)?($|\.(\d+_)?(reverse_proxy|encode|header|tls|log|redir|request_body)(\b|_\d))/;
const portLabels = /^traefik\.http\.services\..*\.loadbalancer\.server\.port$|^caddy.*reverse_proxy(_\d+)?$/;
const publicEntryPoints = /^(\s*(web|web-?secure|https?)\s*(,|$))+$/;

/** Returns undefined if a service has none. */
export function proxyLabelsOf(draft: Draft): ProxyLabels | undefined {
  const labels = allLabelsOf(draft);

  return labels && draft.isForEveryone ? { ...labels, guard: undefined, users: undefined } : labels;
}

function allLabelsOf({ definition, environment, fileLabels, model }: Draft): ProxyLabels | undefined {
  const written = new Map([...fileLabels, ...labelsIn(definition)]);
  const labels = inLowerCase(written);
  const valuesOf = (pattern: RegExp): string[] =>
    [...labels].flatMap(([name, value]) => (pattern.test(name) ? value : []));
  const variable = (name: string): string[] => [environment.get(name)?.text ?? []].flat();

  const rules = isTraefikOff(labels) ? [] : valuesOf(/^traefik\.http\.routers\.[^.]+\.rule$/);
  const hosts = wordsIn([...argumentsIn(rules, 'Host'), ...valuesOf(/^caddy(_\d+)?$/), ...variable('VIRTUAL_HOST')]);

  const services = hosts.length + rules.length === 0 ? [definition] : membersOf(at(model, 'services'));
  const ofProject = inLowerCase([...fileLabels, ...services.flatMap((service) => [...labelsIn(service)])]);
  const { users, rest = labels } = loginInLabels(written, labels, ofProject) ?? {};

  const guard =
    (variable('NETWORK_ACCESS').includes('internal') ? 'NETWORK_ACCESS' : undefined) ??
    [...rest].find(([name, value]) => isGuard(name, value, ofProject))?.[0] ??
    (rules.length > 0 ? guardOfEntryPoints(services, ofProject) : undefined);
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
    return { ...splitAddresses(addresses, main!), guard, users, isLocal: false };
  }

  return {
    domains: [...new Set(domains)],
    path: paths[0] ?? '/',
    port: parsePort(ports[0] ?? ''),
    extraAddresses: undefined,
    guard: guard ?? routingGuard,
    users,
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
function labelsIn(definition: Setting): Labels {
  const groups = [at(definition, 'labels'), at(definition, 'deploy', 'labels')];
  const pairs = groups.flatMap((group) => [
    ...membersOf(group).map(({ key, text }) => [key, text]),
    ...(group?.items ?? []).map(({ text = '' }) => text.split(/=(.*)/s)),
  ]);

  return new Map(pairs.map(([name = '', value = '']) => [name, value]));
}

function inLowerCase(labels: Iterable<readonly [string, string]>): Labels {
  return new Map([...labels].map(([name, value]) => [name.toLowerCase(), value]));
}

/** An option of Traefik can put a middleware before all routers. */
function guardOfEntryPoints(services: readonly Setting[], labels: Labels): string | undefined {
  const commands = services.flatMap((service) => at(service, 'command') ?? []);
  const words = commands.flatMap(({ items, text = '' }) => items?.map((item) => item.text ?? '') ?? text.split(/\s+/));
  const options = words.map((word) => /^(--entrypoints\.[^.]+\.http\.middlewares)=(.*)/i.exec(word) ?? []);

  return options.find(([, , list = '']) => !wordsIn([list]).every((one) => isHarmless(one, labels)))?.[1];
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
  const options = optionsOf(middleware, labels);

  return options.length > 0 && options.every((option) => harmlessMiddlewares.test(option));
}
