import { beatMs, messageBytesGoal, resendMs, windowItems } from './limits.ts';
import type { FerryMessage, Item } from './messages.ts';

type Items = Extract<FerryMessage, { kind: 'items' }>;

/** An item to send. `reference` is the number of the reference that it is for, if any. */
export type StreamItem = Item & { readonly reference?: number };

/**
 * One end of an event stream over a network that loses, duplicates and reorders messages. Each event arrives at the
 * other end exactly once and in order. If a confirmation is late, everything from the first unconfirmed event on is
 * sent again.
 */
export class ReliableStream {
  lastHeardMs: number;
  readonly #passage: string;
  readonly #unconfirmed: StreamItem[] = [];
  /** The number of the first unconfirmed item, and how many items from there on were sent. */
  #first = 0;
  #sent = 0;
  #received = 0;
  #progressMs: number;
  #lastSaidMs: number;
  #owesWord = false;

  constructor(passage: string, nowMs: number) {
    this.#passage = passage;
    this.lastHeardMs = nowMs;
    this.#progressMs = nowMs;
    this.#lastSaidMs = nowMs;
  }

  get isFull(): boolean {
    return this.#unconfirmed.length >= windowItems;
  }

  get isHalfEmpty(): boolean {
    return this.#unconfirmed.length <= windowItems / 2;
  }

  /** Number of unconfirmed items for a reference. */
  countFor(reference: number): number {
    return this.#unconfirmed.filter((one) => one.reference === reference).length;
  }

  push(item: StreamItem, nowMs: number): void {
    if (this.#unconfirmed.length === 0) this.#progressMs = nowMs;
    this.#unconfirmed.push(item);
  }

  /** The messages to send now. */
  outgoing(nowMs: number): readonly Items[] {
    if (this.#sent > 0 && nowMs - this.#progressMs >= resendMs) {
      this.#sent = 0;
      this.#progressMs = nowMs;
    }

    const messages: Items[] = [];
    while (this.#sent < this.#unconfirmed.length) messages.push(this.#next());

    const mustSpeak = this.#owesWord || nowMs - this.#lastSaidMs >= beatMs;
    if (messages.length === 0 && mustSpeak) messages.push(this.#message(this.#first + this.#sent, []));
    if (messages.length > 0) this.#lastSaidMs = nowMs;
    this.#owesWord = false;
    return messages;
  }

  /** Returns the new items of a message, in order. */
  hear({ first, received, items }: Items, nowMs: number): readonly Item[] {
    this.lastHeardMs = nowMs;
    const confirmed = Math.min(received - this.#first, this.#unconfirmed.length);
    if (confirmed > 0) {
      this.#unconfirmed.splice(0, confirmed);
      this.#first += confirmed;
      this.#sent = Math.max(0, this.#sent - confirmed);
      this.#progressMs = nowMs;
    }

    if (items.length > 0) this.#owesWord = true;
    // The message arrived too early. It will be sent again.
    if (first > this.#received) return [];

    const fresh = items.slice(this.#received - first);
    this.#received += fresh.length;
    return fresh;
  }

  #next(): Items {
    const from = this.#sent;
    let bytes = 0;
    while (this.#sent < this.#unconfirmed.length && bytes < messageBytesGoal) {
      bytes += this.#unconfirmed[this.#sent]!.payload.length;
      this.#sent++;
    }
    return this.#message(this.#first + from, this.#unconfirmed.slice(from, this.#sent));
  }

  #message(first: number, items: readonly Item[]): Items {
    return { kind: 'items', passage: this.#passage, first, received: this.#received, items };
  }
}
