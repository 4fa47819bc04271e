import {
  type App,
  type AppPlacements,
  isRollingOut,
  isUnprepared,
  newApp,
  type Runner,
  releaseOf,
  wantedOf,
  withRelease,
} from '../../apps/hosting/index.ts';
import type { StoredService } from '../../apps/hosting/service/index.ts';
import { bytesOfText, type Random, textOfBytes } from '../../foundation/base/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import type { Answer, Command } from '../../store/command/index.ts';
import { systemRecords } from '../../store/records/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { SimulatedRunner, Stage } from '../models/index.ts';
import { seededRandom } from '../seededDraw.ts';
import type { AppMachines } from '../simulatedSystem.ts';
import { answerIn, type Subject } from '../workloads/actor.ts';

/** A system whose own records operators can reach. */
interface Operated extends Subject {
  askRecords(via: string, command: Command, timeoutMs: number, done: (reply: Reply | 'lost') => void): boolean;
  serving(draw: number): string | undefined;
}

const timeoutMs = 3_000;
const pollMs = 200;
const actMs = 15_000;
const names = ['shop', 'blog'] as const;
const behaviour = { startMs: 1_500, stopMs: 1_000, runMs: 14_000 };
/** Releases with this command end soon after their start. */
const faulty = 'faulty';

export const program: StoredService = {
  name: 'web',
  kind: 'program',
  command: 'good',
  folder: '',
  path: '/',
  domains: [],
  instances: { min: 2, max: 2 },
  goalMs: 0,
  check: '/',
  uses: [],
  environment: {},
  secrets: [],
  memoryBytes: 2 ** 28,
  stopMs: 1_000,
  isolation: 'any',
  fallback: '',
};

/**
 * Operators who deploy applications, restart, stop and start them, while everything fails; and the machines on which
 * those run. All draws come from a generator of their own.
 */
export class AppOperators implements AppMachines {
  readonly #subject: () => Operated;
  readonly #random: Random;
  readonly #stage = new Stage();
  readonly #machines = new Map<string, SimulatedRunner>();
  /** The applications as they were last read. */
  readonly #apps = new Map<string, App>();
  /** Where instances ran at the last poll, and the term at that time. */
  readonly #decisions = new Map<string, { readonly term: number; readonly decision: string }>();
  readonly #violations: string[] = [];
  #isRunning = false;

  constructor(subject: () => Operated, seed: number) {
    this.#subject = subject;
    this.#random = seededRandom(seed, 0x4c957f2d);
  }

  begin(host: SimulatedHost): Runner {
    this.end(host);
    // The system is still being made when its first peers start.
    const runner = new SimulatedRunner({
      peer: host.name,
      stage: this.#stage,
      behaviour: { ...behaviour, fault: ({ command }) => (command === faulty ? 'exit code 1' : undefined) },
      hasRoom: () => !host.disk.isFull,
      nowMs: () => this.#subject().nowMs,
      after: (delayMs, run) => this.#subject().after(delayMs, run),
    });
    this.#machines.set(host.name, runner);
    return runner;
  }

  end({ name }: SimulatedHost): void {
    this.#machines.get(name)?.end();
    this.#machines.delete(name);
  }

  start(): void {
    this.#isRunning = true;
    for (const name of names) this.#change(name, (app) => this.#deployed(app, false));
    this.#watch();
    this.#actLater();
  }

  stop(): void {
    this.#isRunning = false;
  }

  get violations(): readonly string[] {
    return [...this.#stage.violations, ...this.#violations];
  }

  /** Services with fewer instances than they should have, one sentence each. */
  missing(): readonly string[] {
    return [...this.#apps.values()].flatMap((app) => {
      if (isRollingOut(app) && !app.isStopped)
        return [`liveness: the release v${app.rollout?.to} of ${app.name} neither serves nor was taken back`];
      return (releaseOf(app, app.live)?.services ?? [])
        .filter((service) => this.#stage.ready(app.name, service.name) < wantedOf(app, service))
        .map(({ name }) => `liveness: ${app.name} has only ${this.#stage.ready(app.name, name)} instances of ${name}`);
    });
  }

  #actLater(): void {
    this.#subject().after(this.#random.fraction() * 2 * actMs, () => {
      if (!this.#isRunning) return;

      const name = this.#random.pick(names);
      const what = this.#random.pick(['deploy', 'deploy', 'break', 'restart', 'stop', 'start'] as const);
      this.#subject().note('operator', what, () => name);
      this.#change(name, (app) => {
        if (what === 'deploy' || what === 'break') return this.#deployed(app, what === 'break' && app.live !== 0);
        if (what === 'restart') return { ...app, restarts: app.restarts + 1 };
        return { ...app, isStopped: what === 'stop' };
      });

      this.#actLater();
    });
  }

  #deployed(app: App, isFaulty: boolean): App {
    const count = this.#random.between(1, 3);
    const web = { ...program, command: isFaulty ? faulty : 'good', instances: { min: count, max: count } };
    const worker = { ...program, name: 'worker', path: '', instances: { min: 1, max: 1 } };
    const tick = { ...program, name: 'tick', command: 'tick', schedule: '* * * * *' };
    const prepare = this.#random.chance(0.3) ? 'migrate' : '';
    const content = { services: [web, worker], jobs: [tick], prepare, files: '', bytes: 0, secrets: {} };
    return withRelease(app, content, this.#subject().nowMs);
  }

  /** Reads an application and writes it back changed, unless another operator was faster. */
  #change(name: string, change: (app: App) => App): void {
    const { key } = systemRecords.apps.at(name);
    const again = (): void => this.#subject().after(pollMs, () => this.#change(name, change));
    this.#ask({ kind: 'get', key }, (answer) => {
      if (answer?.kind !== 'value' && answer?.kind !== 'missing') return again();

      const [app, version] = answer.kind === 'value' ? [parsed<App>(answer.value), answer.version] : [newApp(name), 0];
      const value = bytesOfText(JSON.stringify(change(app)));
      const when = version === 0 ? ({ kind: 'absent' } as const) : ({ kind: 'version', version } as const);
      const put = { kind: 'put', key, value, when, expiry: { kind: 'never' }, returnPrevious: false } as const;
      // Without an answer it may be done: a second release would do no harm.
      this.#ask(put, (told) => (told?.kind === 'ok' ? undefined : again()));
    });
  }

  #ask(command: Command, done: (answer: Answer | undefined) => void): void {
    const subject = this.#subject();
    const via = subject.serving(this.#random.fraction());
    if (via === undefined || !subject.askRecords(via, command, timeoutMs, (reply) => done(answerIn(reply))))
      subject.after(pollMs, () => done(undefined));
  }

  /** A decision made during a manager's term must carry that term (HOST-1). */
  #checkTerm(name: string, { term }: { readonly term: number }, { term: decidedIn, instances }: AppPlacements): void {
    const before = this.#decisions.get(name);
    const decision = JSON.stringify(instances);
    this.#decisions.set(name, { term, decision });
    if (before?.term === term && before.decision !== decision && decidedIn !== term)
      this.#violations.push(`HOST-1: the manager of term ${decidedIn} decided about ${name} in term ${term}`);
  }

  /** A release command that was lost with its peer is never repeated (HOST-2), so a first release is deployed again. */
  #onApp(app: App): void {
    const isStuck = ({ rollout }: App): boolean => rollout?.phase === 'failing' && isUnprepared(rollout);
    const before = this.#apps.get(app.name);
    this.#apps.set(app.name, app);

    const isKnown = before !== undefined && isStuck(before) && before.rollout?.to === app.rollout?.to;
    if (isStuck(app) && !isKnown) this.#change(app.name, (now) => (isStuck(now) ? this.#deployed(now, false) : now));
  }

  /** Reads all records at one moment, again and again. */
  #watch(): void {
    const { appManager, placements, apps } = systemRecords;
    const keys = [appManager, ...names.flatMap((name) => [placements.at(name), apps.at(name)])].map(({ key }) => key);
    this.#ask({ kind: 'getMany', keys }, (answer) => {
      const [manager, ...others] = answer?.kind === 'many' ? answer.answers : [];
      for (const [i, name] of names.entries()) {
        const placed = others[2 * i];
        const app = others[2 * i + 1];
        if (app?.kind === 'value') this.#onApp(parsed(app.value));
        if (manager?.kind === 'value' && placed?.kind === 'value')
          this.#checkTerm(name, parsed(manager.value), parsed(placed.value));
      }
      this.#subject().after(pollMs, () => this.#watch());
    });
  }
}

function parsed<T>(value: Uint8Array): T {
  return JSON.parse(textOfBytes(value)) as T;
}
