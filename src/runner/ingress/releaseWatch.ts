import type { IncomingMessage, ServerResponse } from 'node:http';
import { PathWatch, type Regression, type Route, watchedPathOf } from '../../hosting/index.ts';

/** Finds the paths that new releases have broken, in the responses to the clients of this ingress. */
export class ReleaseWatch {
  #watches = new Map<string, PathWatch>();

  get regressions(): readonly Regression[] {
    return [...this.#watches.values()].flatMap((watch) => watch.regressionAt(performance.now()) ?? []);
  }

  follow(routes: readonly Route[]): void {
    this.#watches = new Map(routes.map(({ app }) => [app, this.#watches.get(app) ?? new PathWatch(app)]));

    for (const { app, release, isRollingOut } of routes)
      this.#watches.get(app)!.follow(isRollingOut ? undefined : release, performance.now());
  }

  /** Called when a response has ended. 503 means overload, maintenance or a missing instance, and no defect of a path. */
  count({ app }: Route, { method = '', url = '' }: IncomingMessage, { headersSent, statusCode }: ServerResponse): void {
    if (headersSent && statusCode !== 503)
      this.#watches.get(app)?.count(watchedPathOf(method, url), statusCode, performance.now());
  }
}
