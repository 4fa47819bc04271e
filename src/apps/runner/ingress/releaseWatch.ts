import type { IncomingMessage, ServerResponse } from 'node:http';
import { dataNameOf, PathWatch, type Regression, type Route } from '../../hosting/index.ts';

/** Finds the paths that new releases have broken, in the responses to the clients of this ingress. */
export class ReleaseWatch {
  /** By `APP.SERVICE`, because services may have the same paths. */
  #watches = new Map<string, PathWatch>();

  get regressions(): readonly Regression[] {
    return [...this.#watches.values()].flatMap((watch) => watch.regressionAt(performance.now()) ?? []);
  }

  /** See `PathWatch`. */
  servedUrlsOf(app: string, service: string): readonly string[] {
    return this.#watches.get(dataNameOf(app, service))?.servedUrls ?? [];
  }

  follow(routes: readonly Route[]): void {
    const before = this.#watches;
    this.#watches = new Map();

    for (const { app, service, release, isRollingOut } of routes) {
      const name = dataNameOf(app, service);
      const watch = before.get(name) ?? new PathWatch(app);

      watch.follow(isRollingOut ? undefined : release, performance.now());
      this.#watches.set(name, watch);
    }
  }

  /** Called when a response has ended. 503 means overload, maintenance or a missing instance, and no defect of a path. */
  count(
    { app, service }: Route,
    { method = '', url = '' }: IncomingMessage,
    { headersSent, statusCode }: ServerResponse,
  ): void {
    if (headersSent && statusCode !== 503)
      this.#watches.get(dataNameOf(app, service))?.count(method, url, statusCode, performance.now());
  }
}
