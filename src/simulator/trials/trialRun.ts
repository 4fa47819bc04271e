import { assert } from '../../foundation/base/index.ts';
import { shortened } from '../checks/history.ts';
import { Nemesis } from '../faults/nemesis.ts';
import { clientPatienceMs, quietMsMax, trialMsMax } from '../limits.ts';
import type { RunOptions } from '../run.ts';
import type { AskStep, ChangeStep, TrialScript, TrialStep } from '../step.ts';
import { breach, type Check } from './check.ts';
import { type Exchange, isAnswered } from './exchange.ts';
import { ProcessRunner } from './processRunner.ts';
import type { Trial } from './trial.ts';
import { TrialSystem } from './trialSystem.ts';

/** The result of one run of a trial. */
export interface TrialReport<Call, Answer> {
  readonly trial: string;
  readonly seed: number;
  /** One sentence for each violation. Empty if all checks hold. */
  readonly violations: readonly string[];
  /** How often each event happened: faults by name, answers, lost frames, torn writes. */
  readonly coverage: Readonly<Record<string, number>>;
  /** All calls of clients and their answers, in the order of the calls. */
  readonly exchanges: readonly Exchange<Call, Answer>[];
  readonly simulatedMs: number;
  /** True if the run was stopped before its end. Then nothing was checked. */
  readonly isStopped: boolean;
  readonly traceHash: string;
  readonly trace: readonly string[];
}

/** An exchange that may still get its answer. */
type Open<Call, Answer> = { -readonly [K in keyof Exchange<Call, Answer>]: Exchange<Call, Answer>[K] };

/** One run of a trial, by its seed or by a script. */
export class TrialRun<Call, Answer, View> {
  readonly #trial: Trial<Call, Answer, View>;
  readonly #seed: number;
  readonly #subject: TrialSystem<Call, Answer, View>;
  readonly #nemesis: Nemesis;
  readonly #steps: TrialStep<Call>[] = [];
  readonly #exchanges: Open<Call, Answer>[] = [];
  /** For each client, whether its last call may still get an answer. */
  readonly #waiting = new Map<number, (patienceMs: number) => boolean>();
  readonly #violations: string[] = [];
  #changes = 0;

  constructor(
    trial: Trial<Call, Answer, View>,
    { seed, peers }: Pick<TrialScript<Call>, 'seed' | 'peers'>,
    options: RunOptions,
  ) {
    const { program, network } = trial;
    this.#trial = trial;
    this.#seed = seed;
    this.#subject = new TrialSystem({ program, network, seed, peers, ...options });

    const random = this.#subject.universe.random.fork();
    this.#nemesis = new Nemesis(this.#subject, random, { weights: {}, pauseMs: 0 }, (step) => this.#steps.push(step));
    this.#nemesis.follow();
  }

  /** The recorded steps, in order of time. */
  steps(): readonly TrialStep<Call>[] {
    return this.#steps;
  }

  /** Runs the schedule as the seed draws it. */
  improvise(): void {
    const processRunner = new ProcessRunner(this.#subject, this.#trial.course, {
      perform: (plannedStep) => this.#perform({ ...plannedStep, atMs: this.#subject.universe.nowMs }),
      isIdle: (client, patienceMs) => this.#waiting.get(client)?.(patienceMs) !== true,
    });
    if (!processRunner.play(() => this.#isWrong())) {
      this.#violations.push(`the course was not over after ${trialMsMax / 3_600_000} h of its time: let it end sooner`);
    }
    this.#quieten();
  }

  follow(steps: readonly TrialStep<Call>[]): void {
    const { universe } = this.#subject;
    for (const step of steps) universe.after(step.atMs, () => this.#perform(step));
    // The last calls need time for their answers, as in a schedule.
    const endsMs = steps.map((step) => step.atMs + (step.kind === 'fault' ? step.lastsMs : clientPatienceMs));
    universe.run(Math.max(0, ...endsMs), () => this.#isWrong());
    this.#quieten();
  }

  report(): TrialReport<Call, Answer> {
    const { universe } = this.#subject;
    if (!universe.isStopped) this.#judge();
    return {
      trial: this.#trial.name,
      seed: this.#seed,
      violations: this.#violations,
      coverage: this.#coverage(),
      exchanges: this.#exchanges,
      simulatedMs: universe.nowMs,
      isStopped: universe.isStopped,
      traceHash: universe.trace.hash,
      trace: universe.trace.lines(),
    };
  }

  #perform(step: TrialStep<Call>): void {
    switch (step.kind) {
      case 'fault':
        return this.#nemesis.perform(step);
      case 'ask':
        return this.#ask(step);
      case 'change':
        return this.#change(step);
    }
  }

  #change(step: ChangeStep): void {
    const { universe } = this.#subject;
    const { change, peer } = step;
    const make = this.#trial.changes?.[change];
    assert(make !== undefined, () => `${this.#trial.name} has no change ${change}: name it in its changes`);

    const run = universe.hosts.get(peer)?.currentRun;
    if (run === undefined) return;

    universe.note(peer, 'change', () => change);
    this.#steps.push(step);
    this.#changes++;
    make(run.system);
  }

  #ask(step: AskStep<Call>): void {
    const { universe } = this.#subject;
    const { client, call, via } = step;
    const exchange: Open<Call, Answer> = {
      client,
      call,
      via,
      invokedMs: universe.nowMs,
      returnedMs: Number.POSITIVE_INFINITY,
      answer: undefined,
    };

    const isSent = this.#subject.ask(via, call, (answer) => {
      universe.note(`client-${client}`, 'told', () => `${JSON.stringify(call)}: ${JSON.stringify(answer)}`);
      exchange.answer = answer;
      exchange.returnedMs = universe.nowMs;
    });

    if (!isSent) return;

    universe.note(`client-${client}`, 'asks', () => `${JSON.stringify(call)} through ${via}`);
    this.#steps.push(step);
    this.#exchanges.push(exchange);

    const host = universe.hosts.get(via);
    const run = host?.currentRun;
    this.#waiting.set(client, (patienceMs) => {
      const isPatient = universe.nowMs - exchange.invokedMs < patienceMs;
      return !isAnswered(exchange) && host?.currentRun === run && isPatient;
    });
  }

  /** Ends all faults. Every `eventually` check then has the quiet time to become true. */
  #quieten(): void {
    const { universe } = this.#subject;
    if (universe.isStopped || this.#isWrong()) return;

    this.#nemesis.stop();
    const missing = (): string[] => this.#breaches((check) => check.kind === 'eventually');
    if (missing().length === 0) return;

    universe.runFor(this.#trial.quietMs ?? quietMsMax, () => this.#isWrong() || missing().length === 0);
    if (!this.#isWrong()) this.#violations.push(...missing());
  }

  /** Whether a violation has already been found that no later event can undo. */
  #isWrong(): boolean {
    if (this.#violations.length === 0) {
      this.#violations.push(...this.#breaches((check) => check.kind === 'invariant'));
      for (const { host, fault, atMs } of this.#subject.universe.faults) {
        const error =
          fault.error instanceof Error ? `${fault.error.message}\n${fault.error.stack}` : String(fault.error);
        this.#violations.push(`at ${atMs.toFixed(1)} ${host} had a bug, in ${fault.path} at ${fault.event}: ${error}`);
      }
    }
    return this.#violations.length > 0;
  }

  #breaches(isMeant: (check: Check<Call, Answer, View>) => boolean): string[] {
    const found: string[] = [];
    for (const check of this.#trial.checks) {
      if (!isMeant(check) || check.kind === 'history') continue;
      const text = breach(check, check.holds(this.#subject.views, this.#exchanges));
      if (text !== undefined) found.push(text);
    }
    return found;
  }

  #judge(): void {
    for (const check of this.#trial.checks) {
      if (check.kind !== 'history') continue;
      for (const text of check.judge(this.#exchanges)) this.#violations.push(`${check.name}: ${shortened(text)}`);
    }
  }

  #coverage(): Readonly<Record<string, number>> {
    const { universe, hosts } = this.#subject;
    const counts: Record<string, number> = {
      answered: this.#exchanges.filter(isAnswered).length,
      unanswered: this.#exchanges.filter((one) => !isAnswered(one)).length,
      'frames sent': universe.network.framesSent,
      'frames lost': universe.network.framesLost,
      changes: this.#changes,
      'torn writes': hosts.reduce((sum, { disk }) => sum + disk.tornWrites, 0),
    };
    for (const [kind, count] of this.#nemesis.counts) counts[`fault ${kind}`] = count;
    return counts;
  }
}
