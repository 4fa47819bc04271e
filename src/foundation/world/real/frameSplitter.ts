import { type Bytes, concatBytes, Reader } from '../../base/index.ts';
import { frameBytesMax, frameLengthBytes } from '../index.ts';
import { largeFrameBytes } from './limits.ts';

/** Splits a stream into frames. Memory is allocated only for bytes that have arrived, not for an announced length. */
export class FrameSplitter {
  #parts: Bytes[] = [];
  #partsLength = 0;
  /** The length of the incomplete frame; undefined until it is known. */
  #wanted: number | undefined;

  /** The length of the incomplete frame if it is large, otherwise 0. */
  get largeBytes(): number {
    return this.#wanted !== undefined && this.#wanted >= largeFrameBytes ? this.#wanted : 0;
  }

  /**
   * Adds a chunk and returns the frames that are now complete, each with its length in front. Returns undefined if the
   * stream announces a frame that is too long.
   */
  push(chunk: Bytes): readonly Bytes[] | undefined {
    let rest = this.#parts.length === 0 ? chunk : this.#join(chunk);
    if (rest === undefined) return [];

    const frames: Bytes[] = [];
    while (rest.length >= frameLengthBytes) {
      const length: number = frameLengthBytes + lengthAt(rest);
      if (length > frameBytesMax) return undefined;
      if (length > rest.length) {
        this.#wanted = length;
        break;
      }

      if (length === rest.length && frames.length === 0) return [rest];

      frames.push(rest.subarray(0, length));
      rest = rest.subarray(length);
    }

    if (rest.length > 0) this.#keep(rest);
    return frames;
  }

  /** Joins the stored parts and the chunk. Returns undefined while the frame is incomplete. */
  #join(chunk: Bytes): Bytes | undefined {
    this.#keep(chunk);
    if (this.#wanted !== undefined && this.#partsLength < this.#wanted) return undefined;

    const whole = concatBytes(this.#parts);
    this.#parts = [];
    this.#partsLength = 0;
    this.#wanted = undefined;
    return whole;
  }

  #keep(part: Bytes): void {
    this.#parts.push(part);
    this.#partsLength += part.length;
  }
}

function lengthAt(bytes: Bytes): number {
  return new Reader(bytes).u32();
}
