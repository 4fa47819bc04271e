import { provenMs, troubledMsMax } from './limits.ts';

/** Follows the health of a peer over time. A problem that keeps returning counts like one that lasts. */
export class Steadiness {
  /** How long the peer has had no problem. */
  steadyMs = 0;
  /** The current problem, once problems have gone on for too long. */
  lastingProblem: string | undefined;
  #steadySinceMs: number | undefined;
  #troubledSinceMs: number | undefined;

  observe(problem: string | undefined, nowMs: number): void {
    if (problem === undefined) this.#observeHealth(nowMs);
    else this.#observeProblem(problem, nowMs);
  }

  #observeHealth(nowMs: number): void {
    this.#steadySinceMs ??= nowMs;
    this.steadyMs = nowMs - this.#steadySinceMs;

    if (this.steadyMs < provenMs) return;
    this.#troubledSinceMs = undefined;
    this.lastingProblem = undefined;
  }

  #observeProblem(problem: string, nowMs: number): void {
    this.#steadySinceMs = undefined;
    this.steadyMs = 0;

    this.#troubledSinceMs ??= nowMs;
    if (nowMs - this.#troubledSinceMs >= troubledMsMax) this.lastingProblem = problem;
  }
}
