import type { Universe } from '../../foundation/world/simulated/index.ts';
import type { FaultTarget } from '../faults/nemesis.ts';
import { trialMsMax } from '../limits.ts';
import type { PlannedStep } from './action.ts';
import type { Awaited, Course, Process, StartCondition } from './process.ts';

/** Performs the steps of processes, and knows which clients can send a call. */
export interface ProcessHost<Call> {
  readonly perform: (plannedStep: PlannedStep<Call>) => void;
  readonly isIdle: (client: number, patienceMs: number) => boolean;
}

/**
 * Runs the processes of one trial run: starts each when its start condition is met, and passes on its steps one after
 * the other.
 */
export class ProcessRunner<Call> {
  readonly #faultTarget: FaultTarget;
  readonly #course: Course<Call>;
  readonly #host: ProcessHost<Call>;
  readonly #waiting = new Map<string, (() => void)[]>();
  /** The names of processes that have ended. */
  readonly #ended = new Set<string>();
  #isOver = false;

  constructor(faultTarget: FaultTarget, course: Course<Call>, host: ProcessHost<Call>) {
    this.#faultTarget = faultTarget;
    this.#course = course;
    this.#host = host;
  }

  /**
   * Runs the schedule until it ends, or until `isDone` returns true after an event. Returns false if the schedule takes
   * too long.
   */
  play(isDone: () => boolean): boolean {
    const { universe } = this.#faultTarget;
    const stage = { victim: this.#faultTarget, isIdle: this.#host.isIdle };
    // Drawn at once and in order, so that no process depends on when another one starts.
    for (const one of this.#course.processes) {
      const random = universe.random.fork();
      const draw = one.does(random);
      this.#on(one.starts, () => {
        if (this.#ended.has(one.name)) return;
        this.#tell(one, 'start');
        this.#next(
          one,
          0,
          (count) => draw({ ...stage, random, count }),
          () => one.every(random),
        );
      });
    }

    for (const { terminates, at } of this.#course.terminations) this.#on(at, () => this.#end(terminates));
    this.#on(this.#course.terminates, () => {
      this.#isOver = true;
    });

    universe.run(trialMsMax, () => this.#isOver || isDone());
    const isEnded = this.#isOver || universe.isStopped || isDone();
    this.#isOver = true;
    return isEnded;
  }

  #next(
    one: Process<Call>,
    count: number,
    draw: (count: number) => PlannedStep<Call> | 'not now',
    pause: () => number,
  ): void {
    if (count === one.times) return this.#end(one.name);
    this.#later(this.#faultTarget.universe, pause(), () => {
      if (this.#ended.has(one.name)) return;
      const plannedStep = draw(count);
      if (plannedStep !== 'not now') this.#host.perform(plannedStep);
      this.#next(one, count + 1, draw, pause);
    });
  }

  #end(name: string): void {
    if (this.#ended.has(name)) return;
    this.#ended.add(name);
    this.#tell({ name }, 'end');
  }

  #on(startCondition: StartCondition, run: () => void): void {
    const { universe } = this.#faultTarget;
    if (startCondition.kind === 'at') return this.#later(universe, startCondition.ms, run);
    const place = placeOf(startCondition.of, startCondition.kind);
    const waiting = this.#waiting.get(place) ?? [];
    waiting.push(() => this.#later(universe, startCondition.delayMs, run));
    this.#waiting.set(place, waiting);
  }

  #tell(one: Pick<Awaited, 'name'>, kind: 'start' | 'end'): void {
    for (const run of this.#waiting.get(placeOf(one, kind)) ?? []) run();
  }

  #later(universe: Universe, delayMs: number, run: () => void): void {
    universe.after(delayMs, () => {
      if (!this.#isOver) run();
    });
  }
}

function placeOf({ name }: Pick<Awaited, 'name'>, kind: 'start' | 'end'): string {
  return `${kind} of ${name}`;
}
