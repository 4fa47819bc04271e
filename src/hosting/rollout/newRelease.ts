import type { App, Release } from '../app.ts';
import { releasesKept } from '../limits.ts';
import { withAllSecrets } from '../variables.ts';

/** The content of a new release. */
export type ReleaseContent = Omit<Release, 'number' | 'atMs' | 'wasLive'>;

/** The application with a new release, which begins to replace the one that serves. */
export function withRelease(app: App, content: ReleaseContent, nowMs: number): App {
  const number = Math.max(0, ...app.releases.map((release) => release.number)) + 1;
  const release = { ...withAllSecrets(content, Object.keys(content.secrets)), number, atMs: nowMs, wasLive: false };
  const phase = content.prepare !== '' ? 'preparing' : app.live === 0 ? 'replacing' : 'first';
  const rollout = { to: number, phase, sinceMs: nowMs, beganMs: nowMs, reason: '' } as const;
  return { ...app, isStopped: false, rollout, releases: kept([...app.releases, release], app.live) };
}

/** The last releases, the last ones that served, and the one that serves. */
function kept(releases: readonly Release[], live: number): readonly Release[] {
  const last = [...releases.slice(-releasesKept), ...releases.filter(({ wasLive }) => wasLive).slice(-releasesKept)];
  return releases.filter((release) => last.includes(release) || release.number === live);
}
