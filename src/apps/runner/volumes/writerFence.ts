import { msUntilPoll } from '../data/index.ts';
import type { FolderClaim } from '../folders/index.ts';
import { linkPollMs } from '../links/index.ts';
import { unlinkedMsMax } from './limits.ts';

export interface FenceHost {
  /** Whether another peer may have taken the volume over without this one's knowledge. */
  mayBeReplaced(): boolean;
  claims(): readonly FolderClaim[];
}

/**
 * VOL-20: suspends the users of a mounted volume that may have been replaced. A write without a flush succeeds in the
 * page cache, so nothing else keeps them from confirming writes that the new primary lacks.
 */
export class WriterFence {
  readonly #host: FenceHost;
  /** The function that resumes each suspended user. */
  readonly #resumes = new Map<FolderClaim, () => void>();
  /** Monotonic; undefined while the primary is sure of its role. */
  #doubtedSinceMs: number | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(host: FenceHost) {
    this.#host = host;
    this.#update();
  }

  /** Called after the users have ended. */
  close(): void {
    clearTimeout(this.#timer);
    this.#suspendOnly([]);
  }

  #update(): void {
    const nowMs = performance.now();
    this.#doubtedSinceMs = this.#host.mayBeReplaced() ? (this.#doubtedSinceMs ?? nowMs) : undefined;

    // A program that is told to stop may still save its state, which is kept if no peer has taken over.
    const isDue = this.#doubtedSinceMs !== undefined && nowMs - this.#doubtedSinceMs >= unlinkedMsMax;
    this.#suspendOnly(isDue ? this.#host.claims().filter(({ isRunning }) => isRunning) : []);

    const pauseMs = this.#doubtedSinceMs === undefined ? msUntilPoll() : linkPollMs;
    this.#timer = setTimeout(() => this.#update(), pauseMs).unref();
  }

  #suspendOnly(claims: readonly FolderClaim[]): void {
    for (const [claim, resume] of this.#resumes) {
      if (claims.includes(claim)) continue;

      this.#resumes.delete(claim);
      resume();
    }

    for (const claim of claims) {
      const resume = this.#resumes.has(claim) ? undefined : claim.suspend();
      if (resume !== undefined) this.#resumes.set(claim, resume);
    }
  }
}
