import { type App, baseOf, entryOf, releaseOf } from './app.ts';
import type { AuthUser } from './service/index.ts';

/** A user that may reach a service. In an order `secret` is sealed, and the peer opens it for its runner. */
export type RouteLogin = AuthUser;

/**
 * Returns the users of a service; undefined if it is open. Two releases serve during a rollout, so the password of
 * either one holds for both.
 */
export function loginsOf(app: App, service: string): readonly RouteLogin[] | undefined {
  const coming = app.rollout === null || app.rollout.phase === 'back' ? [] : [app.rollout.to];

  for (const number of [baseOf(app), app.live, ...coming]) {
    const { services = [], secrets = {} } = releaseOf(app, number) ?? {};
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

/** Returns the services that have a password now, and none in a release. */
export function servicesOpenedBy(app: App, release: number): readonly string[] {
  const open = releaseOf(app, release)?.services.filter(({ basicAuth }) => basicAuth === undefined) ?? [];
  const guarded = releaseOf(app, app.live)?.services.filter(({ basicAuth }) => basicAuth !== undefined) ?? [];

  return open.map(({ name }) => name).filter((name) => guarded.some((one) => one.name === name));
}
