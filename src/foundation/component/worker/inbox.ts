import { Reader } from '../../base/index.ts';
import type { EventCodec } from '../index.ts';
import { chunksPerTurn } from './limits.ts';
import type { SharedRingBuffer } from './sharedRingBuffer.ts';
import type { WorkerControl } from './workerMessages.ts';

/**
 * Reads events from a ring buffer and passes them to `deliver`. When the buffer is empty, the other thread must wake
 * the reader.
 */
export class Inbox {
  readonly #sharedRingBuffer: SharedRingBuffer;
  readonly #eventCodecs: readonly EventCodec[];
  readonly #deliver: (crossing: EventCodec, event: unknown) => void;
  readonly #tell: (workerControl: WorkerControl) => void;
  #isClosed = false;

  constructor(
    sharedRingBuffer: SharedRingBuffer,
    eventCodecs: readonly EventCodec[],
    deliver: (crossing: EventCodec, event: unknown) => void,
    tell: (workerControl: WorkerControl) => void,
  ) {
    this.#sharedRingBuffer = sharedRingBuffer;
    this.#eventCodecs = eventCodecs;
    this.#deliver = deliver;
    this.#tell = tell;
  }

  work(): void {
    for (let i = 0; i < chunksPerTurn && !this.#isClosed; i++) {
      const chunk = this.#sharedRingBuffer.read();
      if (chunk === undefined) {
        if (this.#sharedRingBuffer.sleep()) return;
        continue;
      }

      if (this.#sharedRingBuffer.wakeWriter()) this.#tell({ kind: 'room' });
      const reader = new Reader(chunk);
      while (reader.remaining > 0) {
        const crossing = this.#eventCodecs[reader.varint()]!;
        this.#deliver(crossing, crossing.schema.read(reader));
      }
    }
    if (!this.#isClosed) setImmediate(() => this.work());
  }

  close(): void {
    this.#isClosed = true;
  }
}
