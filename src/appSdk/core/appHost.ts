import type { Answer, Command } from '../../command/index.ts';

/** The clock, the timers and the store of an instance: real ones in a program, simulated ones in the simulator. */
export interface AppHost {
  /** Milliseconds since 1970. */
  nowMs(): number;
  /** Returns a function that cancels the timer. */
  after(delayMs: number, run: () => void): () => void;
  /** `done` gets undefined if the command was refused, or its outcome is unknown. */
  call(command: Command, done: (answer: Answer | undefined) => void): void;
  /** Returns a text that no other call returns, in any instance. */
  uniqueText(): string;
}
