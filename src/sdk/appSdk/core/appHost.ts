import type { Answer, Command } from '../../../store/command/index.ts';
import type { CallOptions } from '../../client/remote/index.ts';

/** Why the store has not executed a command. `isDenied`: for lack of a permission. */
export interface Refusal {
  readonly reason: string;
  readonly isDenied: boolean;
}

/** The clock, the timers and the store of an instance: real ones in a program, simulated ones in the simulator. */
export interface AppHost {
  /** Milliseconds since 1970. */
  nowMs(): number;
  /** A monotonic clock, in milliseconds. */
  steadyMs(): number;
  /**
   * Returns a function that cancels the timer. `idleDelayMs` is how long it may wait if nothing else happens anywhere.
   * So virtual time can pass over a month of heartbeats.
   */
  after(delayMs: number, run: () => void, idleDelayMs?: number): () => void;
  /** `done` is called later. It gets no answer if the command was refused, or its outcome is unknown. */
  call(command: Command, done: (answer: Answer | undefined, refusal?: Refusal) => void, options?: CallOptions): void;
  /** Shows the program's author what its code has thrown. */
  onError(subject: string, thrown: unknown): void;
  /** Returns a text that no other call returns, in any instance. */
  uniqueText(): string;
}
