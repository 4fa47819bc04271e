import { type Bytes, copyBytes, type Random } from '../../base/index.ts';
import type { SimulatedHost } from './host.ts';
import { clientLatencyMs } from './limits.ts';
import { Pipe } from './pipe.ts';
import type { SimulatedStreams } from './streams.ts';
import type { Universe } from './universe.ts';

/** The events of a client. It may keep the bytes. */
export interface ClientEars {
  opened?(): void;
  data(bytes: Bytes): void;
  /** The stream was closed, refused or broken. No event follows. */
  closed(): void;
}

/** Probability that a chunk is delivered in two pieces, because streams may split data anywhere. */
const cutProbability = 0.25;

/** A client with a byte stream to the listener of a simulated peer. Faults of the network do not affect it. */
export class SimulatedClient {
  readonly #random: Random;
  readonly #ears: ClientEars;
  readonly #toPeer: Pipe;
  readonly #toClient: Pipe;
  #streams: SimulatedStreams | undefined;
  #number = 0;
  #isClosed = false;
  #isCongested = false;

  constructor(universe: Universe, host: SimulatedHost, random: Random, ears: ClientEars) {
    this.#random = random;
    this.#ears = ears;

    const later = (run: () => void): void => void universe.after(clientLatencyMs, run);
    this.#toPeer = new Pipe(later, (item) => this.#arriveAtPeer(item));
    this.#toClient = new Pipe(later, (item) => this.#arriveAtClient(item));
    this.#toPeer.pause();
    later(() => this.#connect(host));
  }

  get isOpen(): boolean {
    return this.#streams !== undefined && !this.#isClosed;
  }

  /** Sends bytes. Before the connection is open, they wait for it. */
  send(bytes: Bytes): void {
    if (this.#isClosed) return;

    const own = copyBytes(bytes);
    if (own.length < 2 || !this.#random.chance(cutProbability)) {
      this.#toPeer.push(own);
      return;
    }

    const at = this.#random.between(1, own.length - 1);
    this.#toPeer.push(own.subarray(0, at));
    this.#toPeer.push(own.subarray(at));
  }

  /**
   * Closes the sending side after everything sent before. The client still receives until the peer closes the
   * connection.
   */
  close(): void {
    this.#toPeer.push('end');
  }

  /** Reads nothing until `startReading`. What the peer writes waits. */
  stopReading(): void {
    this.#toClient.pause();
  }

  startReading(): void {
    this.#toClient.resume();
  }

  /** @internal */
  write(bytes: Bytes): void {
    this.#toClient.push(bytes);
    this.#isCongested = this.#streams!.reportWaiting(this.#number, this.#toClient.waitingBytes, this.#isCongested);
  }

  /** @internal */
  end(): void {
    this.#toClient.push('end');
  }

  /** @internal */
  pause(): void {
    this.#toPeer.pause();
  }

  /** @internal */
  resume(): void {
    this.#toPeer.resume();
  }

  /** The peer died. @internal */
  break(): void {
    this.#toPeer.break();
    this.#toClient.break();
    this.#toClient.resume();
    this.#toClient.push('end');
  }

  #connect(host: SimulatedHost): void {
    this.#streams = host.accept();
    if (this.#streams === undefined) {
      this.#finish();
      return;
    }

    this.#number = this.#streams.open(this);
    this.#ears.opened?.();
    this.#toPeer.resume();
  }

  #arriveAtPeer(item: Bytes | 'end'): void {
    if (this.#isClosed) return;
    const connection = this.#number;
    this.#streams?.report(item === 'end' ? { kind: 'ended', connection } : { kind: 'data', connection, bytes: item });
  }

  #arriveAtClient(item: Bytes | 'end'): void {
    if (this.#isClosed) return;
    if (item === 'end') {
      this.#finish();
      return;
    }
    this.#isCongested = this.#streams!.reportWaiting(this.#number, this.#toClient.waitingBytes, this.#isCongested);
    this.#ears.data(item);
  }

  #finish(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#streams?.closed(this.#number);
    this.#ears.closed();
  }
}
