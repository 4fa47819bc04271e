import { chronicleEntriesMax } from '../limits.ts';

/** The result of one reconfiguration. */
export interface ChronicleEntry {
  /** Number of the reconfiguration, counted from 1 in each system. */
  readonly number: number;
  /** The requester, as given in the options. */
  readonly by: string;
  /** When it ended, by the system's clock. */
  readonly atMs: number;
  readonly outcome: 'done' | 'dry run' | 'refused';
  /** Why it failed; undefined if it succeeded. */
  readonly reason: string | undefined;
  /** A description of each step, including steps that were undone. */
  readonly steps: readonly string[];
  /** How long the system handled no events because of it. */
  readonly pauseMs: number;
  /** How long components were drained before. */
  readonly drainedMs: number;
  /** Number of events that channels kept during the draining. */
  readonly heldEvents: number;
  /** Number of pending events that passed from replaced components to their successors. */
  readonly carriedEvents: number;
}

/** The last reconfigurations of a system. */
export class ReconfigurationLog {
  readonly #entries: ChronicleEntry[] = [];
  #number = 0;

  get entries(): readonly ChronicleEntry[] {
    return [...this.#entries];
  }

  add(entry: Omit<ChronicleEntry, 'number'>): void {
    this.#entries.push({ number: ++this.#number, ...entry });
    if (this.#entries.length > chronicleEntriesMax) this.#entries.shift();
  }
}
