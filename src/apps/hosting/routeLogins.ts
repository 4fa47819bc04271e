import { type App, entryOf } from './app.ts';
import { guardingReleasesOf } from './rollout/keptPasswords.ts';
import type { AuthUser } from './service/index.ts';

/** A user that may reach a service. In an order `secret` is sealed, and the peer opens it for its runner. */
export type RouteLogin = AuthUser;

/**
 * Returns the users of a service; undefined if it is open. Two releases serve during a rollout, so the password of
 * either one holds for both.
 */
export function loginsOf(app: App, service: string): readonly RouteLogin[] | undefined {
  for (const { services, secrets } of guardingReleasesOf(app)) {
    const users = services.find(({ name }) => name === service)?.basicAuth;
    if (users === undefined) continue;

    return users.flatMap((user): RouteLogin[] => {
      if (user.secret === undefined) return [user];

      // An empty secret admits no client.
      const sealed = entryOf(secrets, user.secret);
      return sealed ? [{ name: user.name, secret: sealed }] : [];
    });
  }

  return undefined;
}
