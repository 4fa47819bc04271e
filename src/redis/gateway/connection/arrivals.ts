interface Chunk {
  /** Number of bytes that had arrived up to the end of this chunk. */
  readonly end: number;
  readonly atMs: number;
}

/** Arrival times of the bytes of a connection that are not parsed yet. */
export class Arrivals {
  #chunks: Chunk[] = [];
  #end = 0;

  add(length: number, atMs: number): void {
    this.#end += length;
    this.#chunks.push({ end: this.#end, atMs });
  }

  /**
   * When the last parsed byte arrived, given the number of bytes that are not parsed yet. Discards earlier arrivals.
   */
  take(waitingBytes: number): number {
    const understood = this.#end - waitingBytes;
    let at = 0;
    while (at < this.#chunks.length - 1 && this.#chunks[at]!.end < understood) at++;
    if (at > 0) this.#chunks.splice(0, at);
    return this.#chunks[0]?.atMs ?? 0;
  }
}
