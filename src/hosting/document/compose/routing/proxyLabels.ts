/** The settings by which Traefik, caddy-docker-proxy and nginx-proxy find a container. */
import { domainPattern } from '../../../../autopilot/document/index.ts';
import { parsePort } from '../../readers/tcpFields.ts';
import { at, membersOf } from '../model/setting.ts';
import type { Draft } from '../service/draft.ts';

export interface ProxyLabels {
  readonly domains: readonly string[];
  readonly path: string;
  readonly port: number | undefined;
  /** A label that may keep visitors out, and that the ingress does not apply. */
  readonly guard: string | undefined;
}

/** By their names in lower case. */
type Labels = ReadonlyMap<string, string>;

const matcherPattern = /\b(Host|PathPrefix)\(([^()]*)\)/g;
const harmlessMiddlewares = /^(redirectscheme|redirectregex|compress|headers|buffering|retry|ratelimit|contenttype)\b/;
const harmlessDirectives = /^caddy(_\d+)?($|\.(\d+_)?(reverse_proxy|encode|header|tls|log|redir|request_body)(\b|_\d))/;
const publicEntryPoints = /^(\s*(web|web-?secure|https?)\s*(,|$))+$/;

/** Returns undefined if a service has none. */
export function proxyLabelsOf({ definition, environment }: Draft): ProxyLabels | undefined {
  const labels = labelsIn(definition);
  const valuesOf = (pattern: RegExp): string[] =>
    [...labels].flatMap(([name, value]) => (pattern.test(name) ? value : []));
  const variable = (name: string): string[] => [environment.get(name)?.text ?? []].flat();

  const rules = labels.get('traefik.enable') === 'false' ? [] : valuesOf(/^traefik\.http\.routers\.[^.]+\.rule$/);
  const matchers = rules.flatMap((rule) => [...rule.matchAll(matcherPattern)]);
  const argumentsOf = (kind: string): string[] => matchers.flatMap(([, name, list]) => (name === kind ? list! : []));

  const hosts = wordsIn([...argumentsOf('Host'), ...valuesOf(/^caddy(_\d+)?$/), ...variable('VIRTUAL_HOST')]);
  const paths = new Set(wordsIn([...argumentsOf('PathPrefix'), ...variable('VIRTUAL_PATH')]));
  const ports = [...valuesOf(/\.loadbalancer\.server\.port$|^caddy.*reverse_proxy$/), ...variable('VIRTUAL_PORT')];
  const isForLan = variable('NETWORK_ACCESS').includes('internal');
  const guard = isForLan ? 'NETWORK_ACCESS' : [...labels].find(([name, value]) => isGuard(name, value, labels))?.[0];
  if (hosts.length + rules.length === 0 && guard === undefined) return undefined;

  const domains = hosts
    .map((host) => host.toLowerCase().replace(/^https?:\/\//, ''))
    .filter((one) => domainPattern.test(one));
  const [path = '/', otherPath] = rules.some((rule) => !rule.includes('PathPrefix')) ? [] : paths;

  return {
    domains: [...new Set(domains)],
    path,
    port: parsePort(/\b(\d+)\W*$/.exec(ports[0] ?? '')?.[1] ?? ''),
    guard: guard ?? (otherPath === undefined && path.startsWith('/') ? undefined : 'PathPrefix'),
  };
}

/** Those of Swarm are still a list. */
function labelsIn(definition: Draft['definition']): Labels {
  const groups = [at(definition, 'labels'), at(definition, 'deploy', 'labels')];
  const pairs = groups.flatMap((group) => [
    ...membersOf(group).map(({ key, text }) => [key, text]),
    ...(group?.items ?? []).map(({ text = '' }) => text.split(/=(.*)/s)),
  ]);

  return new Map(pairs.map(([name = '', value = '']) => [name.toLowerCase(), value]));
}

function wordsIn(lists: readonly string[]): readonly string[] {
  return lists.flatMap((list) => list.match(/[^\s,`"]+/g) ?? []);
}

/** Only what is known to be harmless counts as that. A middleware from elsewhere may well be a login. */
function isGuard(name: string, value: string, labels: Labels): boolean {
  if (name.startsWith('caddy'))
    return !harmlessDirectives.test(name) || (name.includes('reverse_proxy') && /^\s*[/@]/.test(value));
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
