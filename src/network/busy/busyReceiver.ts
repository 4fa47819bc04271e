import type { Socket } from 'node:net';
import { busyIdleMs, busySequenceKeptMs, busySignalBytesMax } from '../limits.ts';
import { parsePreamble } from '../protocol/index.ts';
import { type BusySignal, openSignal } from './busySignal.ts';

export interface BusyReceiverHost {
  secret(): string;
  isMember(peer: string): boolean;
  onSignal(signal: BusySignal): void;
}

/** Reads the busy signals of other peers. */
export class BusyReceiver {
  readonly #host: BusyReceiverHost;
  readonly #last = new Map<string, { readonly sequence: number; readonly atMs: number }>();

  constructor(host: BusyReceiverHost) {
    this.#host = host;
  }

  /** Serves a connection whose preamble was the signal `first`. */
  accept(tcp: Socket, first: string): void {
    let unread = '';
    tcp.setTimeout(2 * busyIdleMs, () => tcp.destroy());
    tcp.on('data', (chunk: Buffer) => {
      const lines = (unread + chunk.toString('latin1')).split('\n');
      unread = lines.pop()!;
      if (unread.length > busySignalBytesMax) tcp.destroy();

      // Only the newest signal matters.
      const preamble = parsePreamble(lines.at(-1) ?? '');
      if (preamble?.kind === 'busy') this.#receive(tcp, preamble.signal);
    });

    this.#receive(tcp, first);
  }

  #receive(tcp: Socket, digits: string): void {
    const signal = openSignal(digits, this.#host.secret());
    if (signal === undefined || !this.#host.isMember(signal.peer) || this.#isRepeated(signal)) {
      tcp.destroy();
      return;
    }

    this.#last.set(signal.peer, { sequence: signal.sequence, atMs: performance.now() });
    this.#host.onSignal(signal);
  }

  #isRepeated({ peer, sequence }: BusySignal): boolean {
    const last = this.#last.get(peer);
    return last !== undefined && sequence <= last.sequence && performance.now() - last.atMs < busySequenceKeptMs;
  }
}
