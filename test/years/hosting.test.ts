import { expect, test } from 'vitest';
import { Durations } from '../../src/apps/hosting/durations.ts';
import { newApp, noPlacements, withRelease } from '../../src/apps/hosting/index.ts';
import { placeRuns } from '../../src/apps/hosting/jobs/runs.ts';
import { releasesKept, runsKept } from '../../src/apps/hosting/limits.ts';
import { minuteText, Random } from '../../src/foundation/base/index.ts';
import { isOrderDue, withFailure } from '../../src/peer/process/certificates/renewal.ts';
import { web } from '../fixtures/rigs/appCluster.ts';
import { dayMs, hourMs, minuteMs, SteppingClock } from './steppingClock.ts';

const peers = ['a', 'b', 'c'];
const lengthMs = 730 * dayMs;
const faultEveryMs = 5 * dayMs;

const jobOf = (name: string, schedule: string) => ({ name, schedule, command: 'true', uses: [], secrets: [] });
const jobs = [jobOf('hourly', '0 * * * *'), jobOf('nightly', '0 3 * * *')];

test.each([1, 2])('in two years no job is missed while the clock of the manager is right, seed %i', (seed) => {
  const clock = SteppingClock.random(seed, peers, lengthMs, faultEveryMs);
  const random = new Random(seed);
  const hosts = [{ peer: 'a', hasRoom: true, instances: [] }];
  let app = newApp('shop');
  let placed = noPlacements;
  let manager = { peer: 'a', durations: new Durations() };
  const missed: string[] = [];
  const counts = { checked: 0, releases: 0, runs: 0 };

  const deploy = (): void => {
    const content = { services: [web], jobs, prepare: '', files: '', bytes: 0, secrets: {} };
    const next = withRelease(app, content, clock.wallMs(random.pick(peers)));
    const live = next.rollout!.to;
    const releases = next.releases.map((one) => (one.number === live ? { ...one, wasLive: true } : one));
    app = { ...next, live, releases, rollout: null };
  };

  clock.run(lengthMs, 30 * minuteMs, () => {
    const isFullHour = clock.trueMs % hourMs === 0;
    if (!isFullHour && (app.live === 0 || random.chance(5 / 24))) deploy();
    if (!isFullHour && random.chance(1 / 72)) manager = { peer: random.pick(peers), durations: new Durations() };

    const wallMs = clock.wallMs(manager.peer);
    const { durations } = manager;
    durations.beginPass(clock.elapsedMs, true);
    placed = placeRuns({ app, placed, hosts, wallMs, ageMs: (key) => durations.ageMs(key), goneMs: () => 0 });
    placed = { ...placed, runs: placed.runs.map((run) => ({ ...run, state: 'done' })) };

    counts.releases = Math.max(counts.releases, app.releases.length);
    counts.runs = Math.max(counts.runs, placed.runs.length);

    // A step within the last pass may jump over a due time.
    const wasRight = durations.hasLasted('right', wallMs === clock.trueMs, 1);
    if (!isFullHour || !wasRight) return;

    counts.checked++;
    const due = clock.trueMs % dayMs === 3 * hourMs ? ['hourly', 'nightly'] : ['hourly'];
    for (const id of due.map((name) => `${name}@${minuteText(wallMs)}`))
      if (!placed.runs.some((run) => run.id === id)) missed.push(id);
  });

  expect(missed).toEqual([]);
  expect(counts.checked).toBeGreaterThan(15_000);
  expect(app.live).toBeGreaterThan(3_400);
  expect(counts.releases).toBeLessThanOrEqual(2 * releasesKept);
  expect(counts.runs).toBeLessThanOrEqual(runsKept + 3 * jobs.length);
});

test.each([1, 2, 3])('in two years a certificate never expires, and is seldom ordered, seed %i', (seed) => {
  const clock = SteppingClock.random(seed, peers, lengthMs, faultEveryMs);
  const random = new Random(seed);
  let held: Parameters<typeof isOrderDue>[0];
  let failed: Parameters<typeof isOrderDue>[1];
  let manager = 'a';
  let issued = 0;
  let leastLeftMs = Number.POSITIVE_INFINITY;

  clock.run(lengthMs, hourMs, () => {
    if (random.chance(1 / 72)) manager = random.pick(peers);
    if (held !== undefined) leastLeftMs = Math.min(leastLeftMs, held.expiresMs - clock.trueMs);

    const wallMs = clock.wallMs(manager);
    if (!isOrderDue(held, failed, wallMs)) return;

    if (random.chance(0.5)) {
      failed = withFailure(failed, { problem: 'no answer', retryAfterMs: 0 }, wallMs);
      return;
    }

    held = { validFromMs: clock.trueMs - hourMs, receivedMs: wallMs, expiresMs: clock.trueMs + 90 * dayMs };
    failed = undefined;
    issued++;
  });

  expect(leastLeftMs).toBeGreaterThan(20 * dayMs);
  expect(issued).toBeGreaterThan(11);
  expect(issued).toBeLessThan(40);
});
