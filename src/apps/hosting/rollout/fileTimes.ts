/**
 * Deployed files are packed without times, so that the same files make the same archive. Programs derive `ETag` and
 * `Last-Modified` from those times, so other files need a later one.
 */
import { type App, type Release, releaseOf } from '../app.ts';

/** HTTP dates have whole seconds. */
const secondMs = 1_000;

/** Returns the time for files that replace those of the live release. It grows even if the wall clock has gone back. */
export function filesTimeOf(app: App, files: string, nowMs: number): Release['filesMs'] {
  const live = releaseOf(app, app.live);
  if (live?.files === files) return live.filesMs;

  const latestMs = Math.max(0, ...app.releases.map(({ filesMs = 0 }) => filesMs));
  return Math.max(nowMs, latestMs + secondMs);
}

/** Prepares the return to an earlier release. Visitors have seen later files, so its own count as changed. */
export function withLaterFiles(app: App, number: number, nowMs: number): App {
  const renewed = (one: Release): Release => ({ ...one, filesMs: filesTimeOf(app, one.files, nowMs) });

  return { ...app, releases: app.releases.map((one) => (one.number === number ? renewed(one) : one)) };
}
