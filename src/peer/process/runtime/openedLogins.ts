import type { Route, RouteLogin } from '../../../apps/hosting/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';

/** Opens the passwords of a route for the runner. A user whose secret cannot be opened is left out, and so locked out. */
export function withOpenedLogins(route: Route, seal: SecretSeal): Route {
  if (route.logins === undefined) return route;

  const logins = route.logins.flatMap((login): RouteLogin[] => {
    if (login.secret === undefined) return [login];

    if (!seal.canOpen(login.secret)) return [];

    // `htpasswd` prints an empty line after its hash, and no client can send one.
    const secret = seal.open(login.secret).replace(/[\r\n]+$/, '');
    return secret === '' ? [] : [{ name: login.name, secret }];
  });
  return { ...route, logins };
}
