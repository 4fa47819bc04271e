import { type Bytes, encode } from '../../../foundation/base/index.ts';
import { patientClockOf, type World } from '../../../foundation/world/index.ts';
import { operationResult, type RequestMessage } from '../../command/index.ts';
import { resultBytesMax } from '../../state/index.ts';
import { heldResultBytesMax, heldResultIdleMs, resultPartBytes } from '../limits.ts';

/** A read can be repeated and a write cannot, so reads leave room. */
const heldReadBytesMax = heldResultBytesMax / 2;

/** The results of a peer's cells that fit no message, until their callers have fetched them in parts. */
export class HeldResults {
  readonly #world: World;
  readonly #held = new Map<string, { readonly result: Bytes; usedMs: number }>();
  #bytes = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** The message with handles in place of large results. Those without room are left out, as if they were lost. */
  shorten(message: RequestMessage): RequestMessage {
    if (message.kind === 'results' && message.results.some(isLarge))
      return { ...message, results: this.#holdLarge(message.results, heldResultBytesMax) };
    if (message.kind === 'answers' && message.answers.some(isLarge))
      return { ...message, answers: this.#holdLarge(message.answers, heldReadBytesMax) };
    return message;
  }

  partFor({ cell, handle, offset }: RequestMessage & { readonly kind: 'fetchPart' }): RequestMessage {
    const held = this.#held.get(handle);
    if (held === undefined || offset >= held.result.length) {
      this.#release(handle);
      return { kind: 'resultPart', cell, handle, offset, bytes: undefined };
    }

    held.usedMs = this.#nowMs;
    return { kind: 'resultPart', cell, handle, offset, bytes: held.result.subarray(offset, offset + resultPartBytes) };
  }

  tick(): void {
    for (const [handle, { usedMs }] of this.#held) if (this.#nowMs - usedMs > heldResultIdleMs) this.#release(handle);
  }

  get #nowMs(): number {
    return patientClockOf(this.#world).monotonicMs();
  }

  #holdLarge<T extends { readonly result: Bytes }>(items: readonly T[], bytesMax: number): T[] {
    return items.flatMap((item) => {
      const { result } = item;
      if (!isLarge(item)) return [item];
      if (this.#bytes + result.length > bytesMax) return [];

      const handle = this.#world.entropy.hex(16);
      this.#held.set(handle, { result, usedMs: this.#nowMs });
      this.#bytes += result.length;
      return [{ ...item, result: encode(operationResult, { kind: 'held', handle, length: result.length }) }];
    });
  }

  #release(handle: string): void {
    this.#bytes -= this.#held.get(handle)?.result.length ?? 0;
    this.#held.delete(handle);
  }
}

function isLarge({ result }: { readonly result: Bytes }): boolean {
  return result.length > resultBytesMax;
}
