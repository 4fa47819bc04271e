import { monotonicMs, never } from '../clock.ts';
import type { Steps } from '../fileTree.ts';
import { suspendMsMax, suspendShareMax } from '../limits.ts';

/**
 * The last resort for files that never rest: the runner suspends their writers. Unlike a lock, that changes the
 * result of no call. A pass checks itself, so it needs no confirmation that they are suspended.
 */
export class Suspension {
  readonly #request: (mustSuspend: boolean) => void;
  #allowedMs = never;

  constructor(request: (mustSuspend: boolean) => void) {
    this.#request = request;
  }

  get isAllowed(): boolean {
    return monotonicMs() >= this.#allowedMs;
  }

  /** Repeats a pass until it succeeds. Returns false if the time is up first. */
  run(pass: () => Steps<boolean>): boolean {
    const beganMs = monotonicMs();
    this.#request(true);

    try {
      return repeatUntil(beganMs + suspendMsMax, pass);
    } finally {
      this.#request(false);
      this.#allowedMs = beganMs + (monotonicMs() - beganMs) / suspendShareMax;
    }
  }
}

function repeatUntil(endMs: number, pass: () => Steps<boolean>): boolean {
  while (monotonicMs() < endMs) if (finishBefore(endMs, pass())) return true;

  return false;
}

/** Returns the result of a pass, or false if the time is up first. */
export function finishBefore(endMs: number, steps: Steps<boolean>): boolean {
  while (monotonicMs() < endMs) {
    const { done, value } = steps.next();
    if (done) return value;
  }

  steps.return(false);
  return false;
}
