import { type App, isRollingOut, predecessorOf, type Release, type Rollout } from '../app.ts';
import { releasesKept } from '../limits.ts';
import { isOnceIn } from '../placement.ts';
import { withAhead } from '../points/guardSteps.ts';
import type { StoredService } from '../service/index.ts';
import { withAllSecrets } from '../variables.ts';
import { filesTimeOf } from './fileTimes.ts';

/** The content of a new release. `isPrepared`: its prepare command has succeeded with the same files and secrets. */
export type ReleaseContent = Omit<Release, 'number' | 'atMs' | 'wasLive'> & { readonly isPrepared?: boolean };

type ReleaseOrigin = Pick<Rollout, 'by' | 'includes' | 'guard' | 'migrationMsMax'> & Pick<Release, 'cause'>;

/**
 * The application with a new release, which replaces the one that serves. A stopped application stays stopped.
 * `running`: the releases of its unfinished runs and its restore points, which must stay.
 */
export function withRelease(
  app: App,
  { isPrepared, ...content }: ReleaseContent,
  nowMs: number,
  { cause, ...origin }: ReleaseOrigin = {},
  running: readonly number[] = [],
): App {
  const number = Math.max(0, ...app.releases.map((release) => release.number)) + 1;
  const release = {
    ...withAllSecrets(content, Object.keys(content.secrets)),
    number,
    atMs: nowMs,
    filesMs: filesTimeOf(app, content.files, nowMs),
    wasLive: false,
    replaces: app.live,
    by: origin.by,
    cause,
    copyOf: undefined,
    failure: undefined,
  };
  const phase =
    content.prepare !== '' && !isPrepared ? 'preparing' : canHaveCanary(app, content) ? 'first' : 'replacing';
  const rollout = { to: number, phase, sinceMs: nowMs, beganMs: nowMs, reason: '', ...origin } as const;
  const { ahead } = isRollingOut(app) && app.rollout!.guard?.stage === 'started' ? withAhead(app) : app;
  const releases = kept([...app.releases, release], app.live, [...running, ...Object.values(ahead ?? {})]);

  return { ...app, rollout, ahead, releases, removal: undefined };
}

/** A canary could wait for ever for a container that starts only when the old one has ended. */
export function canHaveCanary({ live }: App, content: ReleaseContent): boolean {
  const awaited = content.services.flatMap(({ container }) => container?.waitsFor ?? []).map(({ service }) => service);
  const startsLate = (service: StoredService): boolean =>
    isOnceIn(content, service) && service.unchangedSince === undefined;

  return live !== 0 && !content.services.some((service) => awaited.includes(service.name) && startsLate(service));
}

/** The last releases, the last ones that served, the one that serves with its predecessor, and those of runs. */
function kept(releases: readonly Release[], live: number, running: readonly number[]): readonly Release[] {
  const last = [...releases.slice(-releasesKept), ...releases.filter(({ wasLive }) => wasLive).slice(-releasesKept)];
  const needed = [live, predecessorOf(releases, live)?.number, ...running];

  return releases.filter((release) => last.includes(release) || needed.includes(release.number));
}
