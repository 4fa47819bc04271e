import type { Bytes } from '../../../foundation/base/index.ts';

/** Why a connection failed or ended. */
export interface LinkFailure {
  /** The cause, and the remedy if one is known. It does not name the address. */
  readonly reason: string;
  /** `denied`: the login or a permission. `incompatible`: the server or its certificate. Neither passes by itself. */
  readonly kind: 'unreachable' | 'denied' | 'incompatible';
}

/** A byte stream to a peer. Bytes that are written before it is open wait. */
export interface Stream {
  write(bytes: Bytes): void;
  /** No event follows. */
  close(): void;
}

export interface StreamEvents {
  /** The receiver may keep the bytes. */
  onData(bytes: Bytes): void;
  onClosed(failure: LinkFailure): void;
}

/** The network and the timers of a client: sockets in Node, simulated ones in the simulator. */
export interface ClientHost {
  /** Raises no event before it has returned. */
  dial(address: string, events: StreamEvents): Stream;
  after(delayMs: number, run: () => void): void;
  /** Calls `run` when the program has made the calls of its current turn, so that they are written together. */
  atTurnEnd(run: () => void): void;
}
