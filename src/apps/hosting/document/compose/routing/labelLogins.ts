/** The Basic logins of Traefik and caddy-docker-proxy, as users of `basic_auth`. */
import type { AuthUser } from '../../../service/index.ts';
import { basicAuthSchema } from '../../readers/basicAuthField.ts';
import { type Labels, wordsIn } from './labelAddresses.ts';

export interface LabelLogin {
  readonly users: readonly AuthUser[];
  /** The labels of the service without those of the login. */
  readonly rest: Labels;
}

/** The logins of one router or site, as `NAME:HASH` with commas between them. Empty: it is open. */
type UserList = string;

const harmlessOptions = /^basicauth\.(users|realm|removeheader)$/;
const caddyLogin = /^(caddy(?:_\d+)?)\.(?:\d+_)?basic_?auth(?:\.(.+))?$/i;

/**
 * Returns undefined unless one list of users guards all addresses of the service, as `basic_auth` does. `written`: its
 * labels with their capitals. `ofProject`: the labels of all services, because any of them can define a middleware.
 */
export function loginInLabels(written: Labels, labels: Labels, ofProject: Labels): LabelLogin | undefined {
  const rest = new Map(labels);
  const lists = new Set([...traefikLists(rest, ofProject), ...caddyLists(rest, written)]);
  if (lists.size !== 1) return undefined;

  const entries = wordsIn([...lists]).map((entry) => entry.split(/:(.*)/s));
  const users = basicAuthSchema.safeParse(entries.map(([name, hash]) => ({ name, hash }))).data;
  return users && { users, rest };
}

/** Returns the list of each rule, and removes its labels. Of two routers with one rule, the open one only redirects. */
function traefikLists(labels: Map<string, string>, ofProject: Labels): readonly UserList[] {
  const byRule = new Map<string, Set<UserList>>();

  for (const [name, rule] of [...labels].filter(([one]) => /^traefik\.http\.routers\.[^.]+\.rule$/.test(one))) {
    const label = name.replace(/rule$/, 'middlewares');
    const middlewares = wordsIn([labels.get(label) ?? '']);
    const logins = middlewares.filter((one) => usersOf(one, ofProject) !== undefined);
    const lists = logins.map((one) => usersOf(one, ofProject)!);
    byRule.set(rule, new Set([...(byRule.get(rule) ?? []), ...lists]));

    labels.set(label, middlewares.filter((one) => !logins.includes(one)).join());
    for (const login of logins) for (const option of optionsOf(login, labels)) labels.delete(startOf(login) + option);
  }

  return [...byRule.values()].flatMap((lists) => (lists.size === 0 ? '' : [...lists]));
}

function usersOf(middleware: string, labels: Labels): UserList | undefined {
  const isPlainLogin = optionsOf(middleware, labels).every((option) => harmlessOptions.test(option));

  return isPlainLogin ? labels.get(`${startOf(middleware)}basicauth.users`) : undefined;
}

/** Returns the names of the settings of a Traefik middleware, such as `basicauth.users`. */
export function optionsOf(middleware: string, labels: Labels): readonly string[] {
  const start = startOf(middleware);

  return [...labels.keys()].filter((name) => name.startsWith(start)).map((name) => name.slice(start.length));
}

function startOf(middleware: string): string {
  return `traefik.http.middlewares.${middleware.toLowerCase().replace(/@docker$/, '')}.`;
}

/** Returns the list of each site, and removes its labels. A login with a matcher stays, because it guards only a part. */
function caddyLists(labels: Map<string, string>, written: Labels): readonly UserList[] {
  const sites = [...labels.keys()].filter((name) => /^caddy(_\d+)?$/.test(name));
  const bySite = new Map(sites.map((site): [string, string[]] => [site, []]));

  for (const [name, value] of written) {
    const [, site = '', user] = caddyLogin.exec(name) ?? [];
    const entries = bySite.get(site.toLowerCase());
    if (entries === undefined || (user === undefined && !/^\s*(\/?\*)?\s*$/.test(value))) continue;

    if (user !== undefined) entries.push(`${user}:${value}`);
    labels.delete(name.toLowerCase());
  }

  return [...bySite.values()].map((entries) => entries.join());
}
