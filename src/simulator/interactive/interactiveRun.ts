import type { TraceLine } from '../../foundation/world/simulated/index.ts';

/** A run that a user watches and changes while it happens. */
export interface InteractiveRun<Scene extends { readonly atMs: number }, Intervention> {
  readonly nowMs: number;
  /** Continues the run up to a moment of virtual time. */
  advanceTo(ms: number): void;
  /** Runs the next event. */
  step(): void;
  /** The trace lines since the last call. */
  takeLines(): readonly TraceLine[];
  /** Intervenes now. Returns a sentence if that is impossible. */
  perform(intervention: Intervention): string | undefined;
  /** The current state. */
  snapshot(): Scene;
  /** @deprecated Use `snapshot`. */
  look(): Scene;
  /** The violations so far, one sentence each. */
  judge(): readonly string[];
}
