import { assert, Writer } from '../../base/index.ts';
import type { Context, EventCodec, Occupation, Ports } from '../index.ts';
import { chunkBytes } from './limits.ts';
import type { SharedRingBuffer } from './sharedRingBuffer.ts';
import type { WorkerControl } from './workerMessages.ts';

type Owner = Pick<Context<Ports, Ports>, 'occupy' | 'atTurnEnd' | 'path'>;

/**
 * Sends the events of one component to another thread. It collects them during a turn and writes them to the ring
 * buffer together. If the buffer is full, the component is blocked until there is space, and its events wait.
 */
export class Outbox {
  readonly #owner: Owner;
  readonly #sharedRingBuffer: SharedRingBuffer;
  readonly #eventCodecs: readonly EventCodec[];
  readonly #tell: (workerControl: WorkerControl) => void;
  readonly #writer = new Writer(2 * chunkBytes);
  readonly #chunkMax: number;
  #isFlushDue = false;
  #blocked: Occupation | undefined;

  constructor(
    owner: Owner,
    sharedRingBuffer: SharedRingBuffer,
    eventCodecs: readonly EventCodec[],
    tell: (workerControl: WorkerControl) => void,
  ) {
    this.#owner = owner;
    this.#sharedRingBuffer = sharedRingBuffer;
    this.#eventCodecs = eventCodecs;
    this.#tell = tell;
    this.#chunkMax = Math.min(chunkBytes, sharedRingBuffer.chunkMax / 4);
  }

  send(index: number, event: unknown): void {
    const before = this.#writer.length;
    try {
      this.#write(index, event, before);
    } catch (error) {
      // Removes the incomplete event, which would corrupt the next one.
      this.#writer.cutTo(before);
      throw error;
    }

    if (this.#writer.length >= this.#chunkMax) this.flush();
    if (this.#isFlushDue || this.#writer.length === 0) return;

    this.#isFlushDue = true;
    this.#owner.atTurnEnd(() => this.flush());
  }

  #write(index: number, event: unknown, before: number): void {
    const { schema, port, event: name } = this.#eventCodecs[index]!;
    this.#writer.varint(index);
    schema.write(this.#writer, event);

    const length = this.#writer.length - before;
    const freeBytes = this.#sharedRingBuffer.chunkMax - this.#chunkMax;
    assert(
      length <= freeBytes,
      () => `${this.#owner.path}: ${port}.${name} is ${length} bytes: the maximum for this ring buffer is ${freeBytes}`,
    );
  }

  flush(): void {
    this.#isFlushDue = false;
    if (this.#writer.length === 0 || this.#isWritten()) return;
    // The reader may have made space before it could see that the writer waits. So the writer tries once more.
    this.#sharedRingBuffer.awaitRoom();
    if (!this.#isWritten()) this.#blocked ??= this.#owner.occupy('a full ring', undefined);
  }

  /** There is space in the buffer again. */
  resume(): void {
    this.flush();
    if (this.#writer.length > 0) return;
    this.#blocked?.end(() => {});
    this.#blocked = undefined;
  }

  /** The other thread ended. Returns true if the component was blocked, and has now failed with `error`. */
  break(error: unknown): boolean {
    if (this.#blocked === undefined) return false;
    this.#blocked.fail(error);
    return true;
  }

  #isWritten(): boolean {
    if (!this.#sharedRingBuffer.write(this.#writer.peek())) return false;
    this.#writer.reset();
    if (this.#sharedRingBuffer.wakeReader()) this.#tell({ kind: 'work' });
    return true;
  }
}
