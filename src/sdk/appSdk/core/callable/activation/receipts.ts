import { inlineLengthMax, inlineTotalMax, receiptMs, receiptsMax } from '../limits.ts';
import type { Outcome, Request } from '../messages.ts';
import type { CallerReceipts, Receipt } from '../storedValues.ts';

interface CallerState {
  atMs: number;
  floor: number;
  readonly bySlot: Map<number, Receipt>;
}

type Position = Pick<Request, 'tag' | 'slot' | 'floor'>;

/** The outcomes of one component's calls that their callers may still repeat. They are stored in its record. */
export class Receipts {
  readonly #callers = new Map<string, CallerState>();
  /** The number of receipts and the length of their results, at most. */
  #count = 0;
  #length = 0;

  constructor(stored: readonly CallerReceipts[]) {
    for (const { caller, atMs, floor, receipts } of stored)
      this.#callers.set(caller, { atMs, floor, bySlot: new Map(receipts.map((one) => [one.slot, one])) });
  }

  /** Returns the receipt of a request, or `over` if its caller no longer waits for it. */
  find(caller: string, { tag, slot }: Position): Receipt | 'over' | undefined {
    const state = this.#callers.get(caller);
    const receipt = state?.bySlot.get(slot);
    if (receipt?.tag === tag) return receipt;

    return tag < (state?.floor ?? 0) || tag < (receipt?.tag ?? 0) ? 'over' : undefined;
  }

  hasRoom(logMs: number): boolean {
    if (this.#count >= receiptsMax) this.prune(logMs);
    return this.#count < receiptsMax;
  }

  /** Returns false if the outcome is too long to be kept here. */
  add(caller: string, { tag, slot, floor }: Position, outcome: Outcome, logMs: number): boolean {
    const state = this.#callers.get(caller) ?? { atMs: logMs, floor, bySlot: new Map() };
    this.#callers.set(caller, state);
    state.atMs = logMs;
    state.floor = Math.max(state.floor, floor);

    const length = outcome.text?.length ?? 0;
    const isInline = length <= inlineLengthMax && this.#length + length <= inlineTotalMax;
    state.bySlot.set(slot, { slot, tag, outcome: isInline ? outcome : undefined });
    this.#count++;
    if (isInline) this.#length += length;
    return isInline;
  }

  /** Removes the receipts that no caller needs any more, and returns the others. */
  prune(logMs: number): readonly CallerReceipts[] {
    const kept: CallerReceipts[] = [];
    this.#count = 0;
    this.#length = 0;

    for (const [caller, state] of this.#callers) {
      const { atMs, floor } = state;
      if (logMs - atMs > receiptMs) this.#callers.delete(caller);
      else kept.push({ caller, atMs, floor, receipts: this.#pruneCaller(state) });
    }

    return kept;
  }

  #pruneCaller({ floor, bySlot }: CallerState): readonly Receipt[] {
    for (const { slot, tag, outcome } of bySlot.values()) {
      if (tag < floor) bySlot.delete(slot);
      else this.#length += outcome?.text?.length ?? 0;
    }

    this.#count += bySlot.size;
    return [...bySlot.values()];
  }
}
