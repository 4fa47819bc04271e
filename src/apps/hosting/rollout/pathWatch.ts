import {
  badGatewayMsMin,
  brokenFailuresMin,
  brokenKeptMs,
  brokenMsMin,
  recoverySuccesses,
  releaseWatchMs,
  servedFailureShareMax,
  watchedPathLengthMax,
  watchedPathsMax,
} from '../limits.ts';

/** A path that one release has served, and that fails with its successor. */
export interface Regression {
  readonly app: string;
  readonly release: number;
  readonly previous: number;
  /** Such as `GET /items/*`. */
  readonly path: string;
}

interface Counts {
  successes: number;
  failures: number;
}

interface PathCounts extends Counts {
  /** The last URL that has succeeded. */
  servedUrl?: string;
}

/** One URL for each path that a release has served. */
type ServedUrls = ReadonlyMap<string, string | undefined>;

/** The requests for a path since it began to fail. */
interface Outage extends Counts {
  readonly firstUrl: string;
  /** Several URLs have failed, or one that the release before has served. One new URL might have failed there too. */
  isOfRelease: boolean;
  readonly firstMs: number;
  lastMs: number;
  lastStatus: number;
  successesInRow: number;
}

/** Parts with a digit are mostly ids, and may be secrets. */
export function watchedPathOf(method: string, url: string): string {
  const queryAt = url.indexOf('?');
  const path = queryAt < 0 ? url : url.slice(0, queryAt);
  if (!/\d/.test(path)) return `${method} ${path}`;

  return `${method} ${path.replaceAll(/\/(?!v\d+(?:\/|$))[^/\d]*\d[^/]*/g, '/*')}`;
}

/** Compares the responses of one service at one ingress with those of its release before. It needs no canary. */
export class PathWatch {
  readonly #app: string;
  #release: number | undefined;
  #isRollingOut = true;
  #counts = new Map<string, PathCounts>();
  #previous: { readonly release: number; readonly served: ServedUrls; readonly endedMs: number } | undefined;
  readonly #outages = new Map<string, Outage>();

  constructor(app: string) {
    this.#app = app;
  }

  /** `release`: undefined during a rollout, whose responses may come from either release. */
  follow(release: number | undefined, nowMs: number): void {
    this.#isRollingOut = release === undefined;
    if (release === undefined || release === this.#release) return;

    const good = [...this.#counts].filter(([, counts]) => wasServed(counts));
    const served = new Map(good.map(([path, { servedUrl }]) => [path, servedUrl]));
    this.#previous = this.#release === undefined ? undefined : { release: this.#release, served, endedMs: nowMs };
    this.#release = release;
    this.#counts = new Map();
    this.#outages.clear();
  }

  /** A refusal says nothing about the release, and scanners cause many. */
  count(method: string, wholeUrl: string, status: number, nowMs: number): void {
    if (this.#isRollingOut || (status >= 400 && status < 500)) return;

    const url = wholeUrl.slice(0, watchedPathLengthMax);
    const path = watchedPathOf(method, url);
    const counts = this.#countsOf(path);

    if (status >= 500) {
      counts.failures++;
      this.#onFailure(path, url, status, nowMs);
    } else {
      counts.successes++;
      counts.servedUrl = url;
      this.#onSuccess(path);
    }
  }

  /** One URL for each path that this release or the one before has served to GET, the busiest first. */
  get servedUrls(): readonly string[] {
    const busiestFirst = [...this.#counts].sort(([, a], [, b]) => b.successes - a.successes);
    const own = busiestFirst.map(([path, counts]) => [path, wasServed(counts) ? counts.servedUrl : undefined] as const);
    const earlier = [...(this.#previous?.served ?? [])].filter(([path]) => !this.#counts.has(path));

    // A URL of the full length may have lost its end.
    const isWhole = (url: string | undefined): url is string => url !== undefined && url.length < watchedPathLengthMax;
    return [...own, ...earlier].flatMap(([path, url]) => (path.startsWith('GET /') && isWhole(url) ? url : []));
  }

  regressionAt(nowMs: number): Regression | undefined {
    const [path] = [...this.#outages].find(([, outage]) => isBroken(outage, nowMs)) ?? [];

    return path === undefined
      ? undefined
      : { app: this.#app, release: this.#release!, previous: this.#previous!.release, path };
  }

  #countsOf(path: string): PathCounts {
    const known = this.#counts.get(path);
    if (known !== undefined) return known;

    if (this.#counts.size >= watchedPathsMax) {
      const busiestFirst = [...this.#counts].sort(([, a], [, b]) => b.successes - a.successes);
      this.#counts = new Map(busiestFirst.slice(0, watchedPathsMax / 2));
    }

    const counts = { successes: 0, failures: 0 };
    this.#counts.set(path, counts);
    return counts;
  }

  #onFailure(path: string, url: string, lastStatus: number, nowMs: number): void {
    const previous = this.#previous;
    const isWatched = previous?.served.has(path) && nowMs - previous.endedMs < releaseWatchMs;
    if (!isWatched && !this.#outages.has(path)) return;

    const first = { firstMs: nowMs, firstUrl: url, isOfRelease: false, successes: 0, failures: 0 };
    const outage = this.#outages.get(path) ?? first;
    const isOfRelease = outage.isOfRelease || url !== outage.firstUrl || url === previous?.served.get(path);

    const last = { lastMs: nowMs, lastStatus, successesInRow: 0 };
    this.#outages.set(path, { ...outage, ...last, isOfRelease, failures: outage.failures + 1 });
  }

  #onSuccess(path: string): void {
    const outage = this.#outages.get(path);
    if (outage === undefined) return;

    outage.successes++;
    if (++outage.successesInRow >= recoverySuccesses) this.#outages.delete(path);
  }
}

function wasServed({ successes, failures }: PathCounts): boolean {
  return failures <= servedFailureShareMax * (successes + failures);
}

function isBroken(
  { isOfRelease, failures, successes, successesInRow, firstMs, lastMs, lastStatus }: Outage,
  nowMs: number,
): boolean {
  const isLasting =
    failures >= brokenFailuresMin && lastMs - firstMs >= (lastStatus === 502 ? badGatewayMsMin : brokenMsMin);

  return isOfRelease && isLasting && successesInRow === 0 && failures > successes && nowMs - lastMs < brokenKeptMs;
}
