import type { Ref } from '../component/index.ts';
import type { BusyPeers } from './busyPeers.ts';
import type { Storage } from './storage.ts';

/** The capabilities of a world: passed to components at setup, called synchronously, and repeatable in a simulation. */
export interface World {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly entropy: Entropy;
  readonly storage: Storage;
  readonly log: Log;
  /** Missing in the simulator, where a turn takes no time. */
  readonly busyPeers?: BusyPeers;
}

/**
 * Two clocks: while the machine is stalled or suspended, the difference between them grows. Safety relies on neither
 * beyond the documented drift.
 */
export interface Clock {
  /** Milliseconds since 1970. It may jump forwards and backwards. */
  wallMs(): number;
  /** Milliseconds since an arbitrary moment. It never goes back, but may stop while the machine is suspended. */
  monotonicMs(): number;
}

/** A timer that was set. */
export interface Timeout {
  /** Cancels the timer. It does not fire after this call, even if it was already due. Further calls do nothing. */
  cancel(): void;
}

/**
 * One-shot timers that follow the monotonic clock. They never fire early, but late if the peer is busy. A timer
 * notifies a reference of the component that set it, because a port would notify every subscriber.
 */
export interface Timer {
  after(delayMs: number, notify: Ref<void>): Timeout;
}

/** A source of randomness: the platform in the real world, the seed in the simulated one. */
export interface Entropy {
  /** An integer from 0 to 2^32 - 1. */
  u32(): number;
  /** A number in [0, 1). */
  fraction(): number;
  /** A random name of `length` hexadecimal digits, long enough to be unique. */
  hex(length: number): string;
}

/** Topic of the notes that announce a failpoint: a step at which a crash of the peer must leave nothing half done. */
export const failpointTopic = 'failpoint';

/** The severity of a note. */
export type Level = 'debug' | 'info' | 'warn' | 'error';

/**
 * Notes for people: a log in the real world, the trace in the simulated one. `text` is called only if the note is kept.
 */
export interface Log {
  note(level: Level, topic: string, text: () => string): void;
}

/** The identity of a peer, stored on its disk. A wiped disk gets another incarnation, so it is another peer. */
export interface Identity {
  readonly name: string;
  /** Sixteen random hexadecimal digits, drawn when the disk was empty. */
  readonly incarnation: string;
  /**
   * Marks the disk as written in this format, so that older programs refuse to open it, and syncs the mark. Does
   * nothing if the disk already has this format or a newer one. Returns false if the disk took no write: try again
   * later.
   */
  raiseFormat(format: number): boolean;
}
