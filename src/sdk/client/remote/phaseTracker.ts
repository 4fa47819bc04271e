import type { Range } from '../../../foundation/base/index.ts';
import type { ClientReply } from '../../../store/command/index.ts';
import type { ClientHost } from './clientHost.ts';
import { gaseousAfterMs, goodRepliesMin, phaseEveryMs } from './limits.ts';

/**
 * The operations that work for a client. `solid`: all. `liquid`: its peer answers, but some keys cannot be written or
 * read exactly. `gaseous`: no peer answers.
 */
export type PhaseName = 'solid' | 'liquid' | 'gaseous';

/** The phase of a client at one moment. */
export interface PhaseState {
  readonly current: PhaseName;
  /** In the liquid phase: the ranges of keys that are affected. */
  readonly unavailable: readonly Range[];
}

export type PhaseReply = ClientReply & { readonly kind: 'phase' };

/** The client, as its phase tracker sees it. */
interface PhaseTrackerHost extends Pick<ClientHost, 'after'> {
  /** `done` gets undefined if no peer has answered. */
  ask(done: (reply: PhaseReply | undefined) => void): void;
  /** Whether the phase is still of interest. */
  isWanted(): boolean;
  onChange(state: PhaseState): void;
}

const order: readonly PhaseName[] = ['solid', 'liquid', 'gaseous'];

/** Asks the peer for the phase once a second. The phase worsens at once, and improves after two better replies. */
export class PhaseTracker {
  state: PhaseState = { current: 'solid', unavailable: [] };
  readonly #host: PhaseTrackerHost;
  #isRunning = false;
  #betterReplies = 0;
  /** Counts the replies, so that a timer can tell whether one has arrived since it was set. */
  #replies = 0;

  constructor(host: PhaseTrackerHost) {
    this.#host = host;
  }

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#ask();
  }

  #ask(): void {
    this.#isRunning = this.#host.isWanted();
    if (!this.#isRunning) return;

    const replies = this.#replies;
    // The second timer lets a program that was blocked read its socket first.
    this.#host.after(gaseousAfterMs - 1, () => this.#host.after(1, () => this.#checkSilence(replies)));
    this.#host.ask((reply) => {
      if (reply !== undefined) this.#replies++;
      if (reply?.unavailable !== undefined) this.#learn(reply.unavailable);
      this.#host.after(phaseEveryMs, () => this.#ask());
    });
  }

  #checkSilence(replies: number): void {
    if (replies === this.#replies && this.#host.isWanted()) this.#set({ current: 'gaseous', unavailable: [] });
  }

  #learn(unavailable: readonly Range[]): void {
    const current = unavailable.length === 0 ? 'solid' : 'liquid';
    const isBetter = order.indexOf(current) < order.indexOf(this.state.current);
    if (!isBetter || ++this.#betterReplies >= goodRepliesMin) this.#set({ current, unavailable });
  }

  #set(state: PhaseState): void {
    this.#betterReplies = 0;
    if (JSON.stringify(state) === JSON.stringify(this.state)) return;
    this.state = state;
    this.#host.onChange(state);
  }
}
