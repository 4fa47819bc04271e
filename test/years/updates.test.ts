import { afterEach, expect, test, vi } from 'vitest';
import {
  basisOf,
  isRollingOut,
  isSettling,
  nextUpdateStep,
  offersFor,
  releaseOf,
  updatesReportOf,
  withEndedAttempt,
  withRehearsal,
  withSightings,
} from '../../src/apps/hosting/index.ts';
import { Random } from '../../src/foundation/base/index.ts';
import { MaintenanceWindow } from '../../src/management/autopilot/document/index.ts';
import { conditionsIn } from '../../src/peer/health/table.ts';
import { findUpdates } from '../../src/peer/process/updates/imageSearch.ts';
import { dayMs, hourMs, minuteMs, SteppingClock } from './steppingClock.ts';
import { type Defect, UpdatedApp } from './updatedApp.ts';

const lengthMs = 730 * dayMs;
const appCount = 30;
const settings = { mode: 'act', reach: 'patch', waitMs: 3 * dayMs };
const defects: readonly Defect[] = ['crash', 'page', 'late crash', 'late page'];
/** The tags that a registry keeps of each image. */
const tagsKept = 4;

afterEach(() => vi.restoreAllMocks());

/** Weekly images of 30 applications, the loop on a peer whose clock steps, and faults at any step. */
class Years {
  readonly counts = { published: 0, bad: 0, applied: 0, undone: 0, repaired: 0, explained: 0 };
  readonly #random: Random;
  readonly #clock: SteppingClock;
  readonly #window: MaintenanceWindow;
  readonly #defects = new Map<string, Defect>();
  readonly #apps: readonly UpdatedApp[];
  /** By application: its last patch, and when that came. */
  readonly #newest = new Map<string, { patch: number; atMs: number }>();
  readonly #tried = new Set<string>();
  #isRegistryDown = false;
  #isPeerAbsent = false;

  constructor(seed: number, window: string) {
    this.#random = new Random(seed);
    this.#clock = SteppingClock.random(seed, ['a'], lengthMs, 60 * dayMs);
    this.#window = MaintenanceWindow.parse(window);
    this.#apps = Array.from({ length: appCount }, (_, i) => {
      const reference = `app${i}:1.0.0`;
      this.#newest.set(`app${i}`, { patch: 0, atMs: -this.#random.below(7) * dayMs });

      return new UpdatedApp(
        `app${i}`,
        { reference, digest: reference },
        (digest) => this.#defects.get(digest) ?? 'none',
      );
    });
  }

  async run(): Promise<void> {
    for (let hours = 0; this.#clock.elapsedMs < lengthMs; hours++) {
      this.#pass(hourMs - (this.#clock.elapsedMs % hourMs));
      this.#changeSurroundings();

      const endMs = this.#clock.elapsedMs + hourMs - 5 * minuteMs;
      while (this.#clock.elapsedMs < endMs && (await this.#takeStep()));
      if (hours % 24 === 0) this.#checkConditions();
    }
  }

  get #nowMs(): number {
    return this.#clock.wallMs('a');
  }

  #pass(ms: number): void {
    this.#clock.run(ms, ms, () => undefined);
  }

  #changeSurroundings(): void {
    const random = this.#random;
    if (random.chance(this.#isRegistryDown ? 1 / 24 : 1 / 1_500)) this.#isRegistryDown = !this.#isRegistryDown;
    if (random.chance(this.#isPeerAbsent ? 1 / 24 : 1 / 1_000)) this.#isPeerAbsent = !this.#isPeerAbsent;

    for (const [name, { patch, atMs }] of this.#newest) {
      if (this.#clock.elapsedMs - atMs < 7 * dayMs) continue;

      this.#newest.set(name, { patch: patch + 1, atMs: this.#clock.elapsedMs });
      this.counts.published++;
      if (!random.chance(0.1)) continue;

      this.#defects.set(`${name}:1.0.${patch + 1}`, defects[random.below(defects.length)]);
      this.counts.bad++;
    }
  }

  get #situation() {
    const obstacle = this.#isPeerAbsent ? 'a peer is absent' : undefined;

    return { nowMs: this.#nowMs, obstacle };
  }

  /** Returns false if the loop has nothing to do. */
  async #takeStep(): Promise<boolean> {
    const subjects = this.#apps.map(({ app, record }) => ({ app, record, settings }));
    const isWindowOpen = this.#window.isOpenAt(this.#nowMs);
    const step = nextUpdateStep(subjects, { ...this.#situation, isWindowOpen });
    if (step === undefined) return false;

    const subject = this.#apps.find(({ app }) => app.name === step.app);
    if (step.kind === 'check') await this.#check(subject);
    else if (step.kind === 'rehearsal') this.#rehearse(subject, step.changes);
    else this.#update(subject, step.changes);

    return true;
  }

  async #check(subject: UpdatedApp): Promise<void> {
    const { app, record } = subject;
    const { patch } = this.#newest.get(app.name);
    const tags = Array.from({ length: Math.min(tagsKept, patch + 1) }, (_, i) => `1.0.${patch - i}`);
    const registry = {
      tags: async () => (this.#isRegistryDown ? Promise.reject(new Error('it is down')) : tags),
      digest: async (reference: string) => reference,
    };

    const { found, failures } = await findUpdates(releaseOf(app, app.live), 'patch', registry);
    const former = offersFor(app, record);
    const offers = failures.length > 0 ? former : withSightings(former, found, record, this.#nowMs);
    const check = { atMs: this.#nowMs, basis: basisOf({ app, settings }), problem: failures[0]?.problem };
    subject.record = { ...record, offers, check };
  }

  #rehearse(subject: UpdatedApp, changes): void {
    const defect = this.#defects.get(changes[0].to.digest);
    const verdict = defect === 'crash' || defect === 'page' ? 'failed' : 'passed';
    const outcome = this.#random.chance(0.1) ? 'unknown' : verdict;
    this.#pass(2 * minuteMs);

    const report = { outcome, reason: 'as modelled', atMs: this.#nowMs, release: subject.app.live };
    subject.record = withRehearsal(subject.app.name, subject.record, changes, report);
  }

  #update(subject: UpdatedApp, changes): void {
    const random = this.#random;
    const { digest } = changes[0].to;
    const defect = this.#defects.get(digest);
    expect(defect ?? 'late', 'UPDATE-2: its rehearsal has passed').toMatch(/^late/);
    expect(this.#tried, 'UPDATE-3').not.toContain(digest);

    subject.beginUpdate(changes, this.#nowMs);
    for (let steps = 0; isRollingOut(subject.app) || isSettling(subject.app); steps++) {
      expect(steps, 'the rollout ends').toBeLessThan(30);

      const faults = {
        isPointLost: random.chance(0.05),
        isSessionOpened: random.chance(0.01),
        isWorkflowEnded: random.chance(0.02),
      };
      subject.step(this.#nowMs, faults);
      expect(subject.data.writes, 'POINT-2: no acknowledged write is discarded').toBe(subject.acknowledged);
    }

    this.#pass(minuteMs);
    this.#noteEnd(subject, digest);
  }

  #noteEnd(subject: UpdatedApp, digest: string): void {
    const noFaults = { isPointLost: false, isSessionOpened: false, isWorkflowEnded: false };
    subject.record = withEndedAttempt(subject.app, subject.record, this.#nowMs);
    for (let i = 0; i < 2; i++) subject.step(this.#nowMs, noFaults);

    if (subject.record.refused.some((one) => one.digest === digest)) this.#tried.add(digest);
    if (subject.image.digest === digest) this.counts.applied++;
    else if (subject.app.rollout.guard.lastPoint !== undefined) this.counts.undone++;

    // Only the session of an operator lets clients reach a release before its check.
    if (!subject.needsOperator) return expect(subject.data.isSpoiled, 'UPDATE-2: a bad image is undone').toBe(false);

    expect(subject.app.rollout.guard.obstacle).toBe('a command of an operator was running');
    expect(subject.record.notice.text).toMatch(/selfman apps restore \w+ --point p\d+$/);
    subject.repair();
    this.counts.repaired++;
  }

  #checkConditions(): void {
    const updates = this.#apps.map(({ app, record }) => updatesReportOf({ app, record, settings }, this.#situation));
    const conditions = conditionsIn({ updates }, { nowMs: this.#nowMs });

    for (const subject of this.#apps) {
      const { name } = subject.app;
      const { patch, atMs } = this.#newest.get(name);
      const isUnseen = this.#clock.elapsedMs - atMs <= 12 * hourMs;
      subject.serve();
      if (subject.image.reference === `${name}:1.0.${patch}` || isUnseen) continue;

      this.counts.explained++;
      expect(
        conditions.map(({ app }) => app),
        `${name} is behind`,
      ).toContain(name);
    }
  }

  /** The patches that the application furthest behind lacks. */
  get longestLag(): number {
    const lagOf = ({ app, image }: UpdatedApp) =>
      this.#newest.get(app.name).patch - Number(image.reference.split('.').at(-1));

    return Math.max(...this.#apps.map(lagOf));
  }
}

test.each([
  [1, '02:00-05:00'],
  [2, 'Sun 02:00-05:00 Europe/Berlin'],
])('two years of updates with seed %i and the window %s discard no write, and hide no delay', async (seed, window) => {
  const years = new Years(seed, window);
  await years.run();

  const { published, bad, applied, undone, explained } = years.counts;
  expect(bad / published).toBeCloseTo(0.1, 1);
  expect(applied).toBeGreaterThan(published / 3);
  expect(Math.min(undone, explained)).toBeGreaterThan(50);
  expect(years.longestLag).toBeLessThan(7);
});

test('the years catch an ingress that holds no client', async () => {
  vi.spyOn(UpdatedApp.prototype, 'isClosed').mockReturnValue(false);

  await expect(new Years(1, '02:00-05:00').run()).rejects.toThrow('POINT-2');
});
