import { provenMs, troubledMsMax } from './limits.ts';

/** Follows the health of a peer over time. A problem that keeps returning counts like one that lasts. */
export class Steadiness {
  /** How long the peer has had no problem. */
  steadyMs = 0;
  /** The current problem, once problems have gone on for too long. */
  lastingProblem: string | undefined;
  #steadySinceMs: number | undefined;
  /** The first problem since the peer was last proven, and the first one since it last had none. */
  #troubledSinceMs: number | undefined;
  #failingSinceMs: number | undefined;

  observe(problem: string | undefined, nowMs: number): void {
    if (problem === undefined) this.#observeHealth(nowMs);
    else this.#observeProblem(problem, nowMs);
  }

  /** Stops counting the problems that have ended. One that goes on keeps its age. */
  forgetEndedProblems(): void {
    this.#troubledSinceMs = this.#failingSinceMs;
  }

  #observeHealth(nowMs: number): void {
    this.#failingSinceMs = undefined;
    this.#steadySinceMs ??= nowMs;
    this.steadyMs = nowMs - this.#steadySinceMs;

    if (this.steadyMs < provenMs) return;
    this.#troubledSinceMs = undefined;
    this.lastingProblem = undefined;
  }

  #observeProblem(problem: string, nowMs: number): void {
    this.#steadySinceMs = undefined;
    this.steadyMs = 0;

    this.#failingSinceMs ??= nowMs;
    this.#troubledSinceMs ??= nowMs;
    if (nowMs - this.#troubledSinceMs >= troubledMsMax) this.lastingProblem = problem;
  }
}
