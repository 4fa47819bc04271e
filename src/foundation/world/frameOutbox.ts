import { FrameWriter } from './frame.ts';
import { frameBytesGoal, scannedAddressesMax, spareWritersMax } from './limits.ts';
import type { Address } from './network.ts';

/**
 * The messages of one turn, collected in one frame for each receiver. Entries and writers are reused, because an array
 * that is cut to length 0 allocates again. At most `spareWritersMax` writers are kept, so a peer that once sent to many
 * others does not hold that memory forever.
 */
export class FrameOutbox {
  readonly #addresses: Address[] = [];
  readonly #writers: FrameWriter[] = [];
  /** Number of receivers in this turn. */
  #count = 0;
  /** Index of each address. Only used for more than `scannedAddressesMax` addresses. */
  readonly #places = new Map<Address, number>();

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** The writer for an address; undefined if nothing was sent there in this turn. */
  find(to: Address): FrameWriter | undefined {
    if (this.#count > scannedAddressesMax) {
      const at = this.#places.get(to);
      return at === undefined ? undefined : this.#writers[at];
    }
    for (let i = 0; i < this.#count; i++) if (this.#addresses[i] === to) return this.#writers[i];
    return undefined;
  }

  /** Returns a writer for an address to which nothing was sent in this turn. */
  begin(to: Address): FrameWriter {
    const at = this.#count++;
    this.#addresses[at] = to;
    if (at === scannedAddressesMax) for (let i = 0; i <= at; i++) this.#places.set(this.#addresses[i]!, i);
    else if (at > scannedAddressesMax) this.#places.set(to, at);
    return (this.#writers[at] ??= new FrameWriter());
  }

  /** Passes each address and its writer to `send`, and empties the outbox. */
  empty(send: (to: Address, writer: FrameWriter) => void): void {
    const count = this.#count;
    for (let i = 0; i < count; i++) {
      const writer = this.#writers[i]!;
      const isLarge = writer.length > 2 * frameBytesGoal;
      if (writer.messages > 0) send(this.#addresses[i]!, writer);
      // Its buffer would stay as large as the largest message ever sent.
      if (isLarge) this.#writers[i] = new FrameWriter();
    }

    this.#count = 0;
    if (count > scannedAddressesMax) this.#places.clear();
    if (count > spareWritersMax) this.#addresses.length = this.#writers.length = spareWritersMax;
  }
}
