import type { Socket } from 'node:net';
import { busyIdleMs, preambleBytesMax } from '../limits.ts';
import { parsePreamble } from '../protocol/index.ts';
import { type BusySignal, openSignal, type Secrets } from './busySignal.ts';

export interface BusyReceiverHost {
  secrets(): Secrets;
  /** Undefined if the peer is no member. */
  generationOf(peer: string): number | undefined;
  onSignal(signal: BusySignal): void;
}

/** Reads the busy signals of other peers. */
export class BusyReceiver {
  readonly #host: BusyReceiverHost;
  readonly #last = new Map<string, BusySignal>();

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
      if (unread.length > preambleBytesMax) tcp.destroy();

      // Only the newest signal matters.
      const preamble = parsePreamble(lines.at(-1) ?? '');
      if (preamble?.kind === 'busy') this.#receive(tcp, preamble.signal);
    });

    this.#receive(tcp, first);
  }

  #receive(tcp: Socket, digits: string): void {
    const signal = openSignal(digits, this.#host.secrets());
    if (signal === undefined || !this.#isNew(signal)) {
      tcp.destroy();
      return;
    }

    this.#last.set(signal.peer, signal);
    this.#host.onSignal(signal);
  }

  #isNew({ peer, generation, sequence }: BusySignal): boolean {
    if (generation !== this.#host.generationOf(peer)) return false;

    const last = this.#last.get(peer);
    return last?.generation !== generation || sequence > last.sequence;
  }
}
