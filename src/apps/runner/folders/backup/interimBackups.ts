import { Backoff } from '../../../../management/backup/cycle/index.ts';
import { interimPauseMs, type RepositoryState, type Snapshot } from '../../../../management/backup/index.ts';
import { firstInterimMsMin, writebackMsMax } from '../limits.ts';

/** An interim backup that has succeeded. */
export interface SavedInterim {
  readonly snapshot: Snapshot;
  /** When it read its snapshot, on the monotonic clock. */
  readonly beganMs: number;
  /** Its processor time. */
  readonly costMs: number;
}

export interface InterimHost {
  /** Whether the files may differ from the last backup. It makes no request. */
  hasChanged(): boolean;
  save(): Promise<SavedInterim>;
  report(change: RepositoryState): void;
}

/** Saves a changed volume between the rounds (BACKUP-19), and reports how far the repository has an unchanged one. */
export class InterimBackups {
  readonly #backoff = new Backoff();
  /** By the monotonic clock. */
  #dueMs = Number.NEGATIVE_INFINITY;
  /** A moment since which the volume was seen unchanged, on both clocks. */
  #quiet: { readonly monotonicMs: number; readonly atMs: number } | undefined;

  /** The attempt in progress. It never rejects. */
  get running(): Promise<void> | undefined {
    return this.#backoff.running;
  }

  /** Called with the newest snapshot when the round has one. Its date matters only within one pause. */
  onRoundSaved({ toMs }: Snapshot): void {
    const ageMs = Math.max(0, Date.now() - toMs);
    const pauseMs = Math.max(firstInterimMsMin, interimPauseMs(0) - ageMs);

    this.#dueMs = Math.max(this.#dueMs, performance.now() + pauseMs);
    this.#quiet = undefined;
  }

  /** Called again and again while the round has its backup. */
  follow(goal: string, host: InterimHost, signal: AbortSignal): void {
    if (this.running !== undefined) return;
    if (!host.hasChanged()) return this.#confirm(host);

    this.#quiet = undefined;
    if (performance.now() < this.#dueMs) return;

    const save = async (): Promise<void> => {
      const { snapshot, beganMs, costMs } = await host.save();
      this.#dueMs = beganMs + interimPauseMs(costMs);
      const { toMs, sequence } = snapshot;
      host.report({ savedMs: toMs, uploadedMs: toMs, sequence, problem: undefined });
    };
    this.#backoff.start(goal, signal, save, (problem) => host.report({ problem }));
  }

  /** A write shows only when it reaches the device, so the report is one step behind. */
  #confirm(host: InterimHost): void {
    const before = this.#quiet;
    if (before !== undefined && performance.now() - before.monotonicMs < writebackMsMax) return;

    this.#quiet = { monotonicMs: performance.now(), atMs: Date.now() };
    if (before !== undefined) host.report({ savedMs: before.atMs });
  }
}
