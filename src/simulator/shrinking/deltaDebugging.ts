import { shrinkRunsMax, shrinkWindowsMs, triesPerCandidate, triesToReproduce } from '../limits.ts';

/** A step that can be left out of a run. Only its time matters here. */
export interface Timed {
  readonly atMs: number;
}

/** The part of a report that shows whether a run fails in the same way. */
export interface Outcome {
  readonly violations: readonly string[];
  readonly simulatedMs: number;
}

/** How to run steps of some type, and how to tell them apart. */
export interface Replayable<S extends Timed, R extends Outcome> {
  run(steps: readonly S[], seed: number): R;
  isFault(step: S): boolean;
  /** The group of a step that is no fault, such as its key. Each group is tried alone. */
  groupOf(step: S): string;
  /** Time before which no step may begin. */
  readonly beginMs: number;
}

/** Effort to make a failing list of steps smaller. */
export interface MinimiseOptions {
  /** Number of runs after which the smallest list so far is the result. */
  readonly runsMax?: number;
  /** Number of seeds to try with a smaller list before it counts as not failing. */
  readonly tries?: number;
  /** Called after each success with the number of runs so far and the number of steps left. */
  readonly onProgress?: (runs: number, steps: number) => void;
}

/** A minimal list of steps that fails, and the seed that it fails with. */
export interface Minimal<S, R> {
  readonly steps: readonly S[];
  readonly seed: number;
  readonly report: R;
  /** Number of runs needed to find it. */
  readonly runs: number;
}

/**
 * Looks for the fewest steps with which a run still fails in the same way, by delta debugging (Zeller and Hildebrandt
 * 2002). It removes faults first, then client operations (whole groups at once, then ever smaller parts), then faults
 * again. What the steps leave open turns out differently in each smaller run, so each is tried with several seeds.
 * Undefined if not even the full list fails.
 */
export function minimise<S extends Timed, R extends Outcome>(
  { steps, seed }: { readonly steps: readonly S[]; readonly seed: number },
  replayable: Replayable<S, R>,
  violations: readonly string[],
  options: MinimiseOptions = {},
): Minimal<S, R> | undefined {
  const search = new Search(replayable, violations, options);
  if (!search.begin(steps, seed)) return undefined;

  const isFault = (step: S): boolean => replayable.isFault(step);
  search.reduceTime();
  search.reduce(isFault);
  search.reduceBulk();
  search.reduce((step) => !isFault(step));
  search.reduce(isFault);
  search.reduceTime();
  search.reduce(() => true);
  return search.result;
}

/** The kinds of violations. Liveness counts only if there is no other kind. */
function sortsOf(violations: readonly string[]): ReadonlySet<string> {
  const sorts = new Set(violations.map(sortOf));
  if (sorts.size > 1) sorts.delete('liveness');
  return sorts;
}

/** The kind of a violation. Two runs fail in the same way if it is equal, even if peers, keys and times differ. */
export function sortOf(violation: string): string {
  if (/ (was stopped by|had) a bug, /.test(violation)) return 'bug';
  const head = /^[^\d:\n]*/.exec(violation)![0];
  return /^at $/.test(head) ? violation.replace(/[\d.]+/g, '#').slice(0, 12) : head.trim();
}

class Search<S extends Timed, R extends Outcome> {
  readonly #replayable: Replayable<S, R>;
  readonly #sorts: ReadonlySet<string>;
  readonly #violations: readonly string[];
  readonly #runsMax: number;
  readonly #tries: number;
  readonly #onProgress: ((runs: number, steps: number) => void) | undefined;
  #best: Omit<Minimal<S, R>, 'runs'> | undefined;
  #runs = 0;

  constructor(
    replayable: Replayable<S, R>,
    violations: readonly string[],
    { runsMax, tries, onProgress }: MinimiseOptions,
  ) {
    this.#replayable = replayable;
    this.#violations = violations;
    this.#sorts = sortsOf(violations);
    this.#runsMax = runsMax ?? shrinkRunsMax;
    this.#tries = tries ?? triesPerCandidate;
    this.#onProgress = onProgress;
  }

  get result(): Minimal<S, R> | undefined {
    return this.#best && { ...this.#best, runs: this.#runs };
  }

  begin(steps: readonly S[], seed: number): boolean {
    return this.#fails(steps, seed, triesToReproduce);
  }

  /** Keeps only the last steps and moves them to the beginning. Shorter runs are easier to analyse. */
  reduceTime(): void {
    for (const window of shrinkWindowsMs) {
      const endMs = this.#steps.at(-1)?.atMs ?? 0;
      const late = this.#steps.filter(({ atMs }) => atMs > endMs - window);
      const earlierMs = (late[0]?.atMs ?? 0) - this.#replayable.beginMs - 1;
      if (late.length === this.#steps.length && earlierMs < window) return;
      if (this.#try(late.map((step) => ({ ...step, atMs: step.atMs - earlierMs })))) return;
    }
  }

  /** Keeps only one group of client operations. Groups that the violation names are tried first. */
  reduceBulk(): void {
    const kept = this.#steps.filter((step) => this.#replayable.isFault(step));
    const others = this.#steps.filter((step) => !this.#replayable.isFault(step));
    const groups = new Map<string, S[]>();
    for (const step of others) {
      const name = this.#replayable.groupOf(step);
      groups.set(name, [...(groups.get(name) ?? []), step]);
    }

    const isNamed = (name: string): number =>
      Number(this.#violations.some((one) => one.includes(`history of ${name} `)));
    const names = [...groups.keys()].sort((a, b) => isNamed(b) - isNamed(a));
    for (const name of names.slice(0, 2)) {
      if (this.#try([...kept, ...groups.get(name)!].sort((a, b) => a.atMs - b.atMs))) return;
    }
  }

  /** Removes parts of the eligible steps, first halves, then ever smaller parts, as long as the rest still fails. */
  reduce(isEligible: (step: S) => boolean): void {
    let parts = 2;
    for (;;) {
      const eligible = this.#steps.filter(isEligible);
      if (eligible.length === 0 || this.#runs >= this.#runsMax) return;
      parts = Math.min(parts, eligible.length);
      if (this.#removeOne(eligible, parts)) parts = Math.max(1, parts - 1);
      else if (parts === eligible.length) return;
      else parts *= 2;
    }
  }

  get #steps(): readonly S[] {
    return this.#best!.steps;
  }

  /**
   * Tries to remove one of `parts` equal parts. Begins with the last one, which disturbs the run least. False if all
   * are needed.
   */
  #removeOne(eligible: readonly S[], parts: number): boolean {
    const size = Math.ceil(eligible.length / parts);
    for (let end = eligible.length; end > 0; end -= size) {
      const without = new Set(eligible.slice(Math.max(0, end - size), end));
      if (this.#try(this.#steps.filter((step) => !without.has(step)))) return true;
    }
    return false;
  }

  #try(steps: readonly S[]): boolean {
    return this.#fails(steps, this.#best!.seed, this.#tries);
  }

  #fails(steps: readonly S[], firstSeed: number, tries: number): boolean {
    for (let i = 0; i < tries && this.#runs < this.#runsMax; i++) {
      const seed = firstSeed + i;
      this.#runs++;

      const report = this.#replayable.run(steps, seed);
      if (!report.violations.some((one) => this.#sorts.has(sortOf(one)))) continue;

      // The run ended at its violation, so later steps have no part in it.
      const before = steps.filter(({ atMs }) => atMs <= report.simulatedMs);
      this.#best = { steps: before, seed, report };
      this.#onProgress?.(this.#runs, before.length);
      return true;
    }
    return false;
  }
}
