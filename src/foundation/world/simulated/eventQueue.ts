/** Something that happens at a moment of virtual time. */
export interface ScheduledEvent {
  readonly atMs: number;
  /** Drawn from the seed. It orders events of the same moment, so that seeds explore interleavings. */
  readonly tie: number;
  readonly number: number;
  /** Undefined after the event was cancelled. */
  run: ((of: unknown) => void) | undefined;
  /** The argument of `run`, so that frequent events need no closure. */
  readonly of: unknown;
}

/**
 * Future events, the earliest first: a binary heap over (time, tie, number). An event that comes before all others is
 * kept in front of the heap: every message wakes its receiver at once, and this saves the way up and down the heap.
 */
export class EventQueue {
  readonly #heap: ScheduledEvent[] = [];
  #front: ScheduledEvent | undefined = undefined;

  get length(): number {
    return this.#heap.length + (this.#front === undefined ? 0 : 1);
  }

  get nextMs(): number | undefined {
    return (this.#front ?? this.#heap[0])?.atMs;
  }

  add(scheduledEvent: ScheduledEvent): void {
    const front = this.#front;
    const first = front ?? this.#heap[0];
    if (first !== undefined && !isBefore(scheduledEvent, first)) return this.#rise(scheduledEvent);
    this.#front = scheduledEvent;
    if (front !== undefined) this.#rise(front);
  }

  take(): ScheduledEvent | undefined {
    const front = this.#front;
    if (front === undefined) return this.#takeFromHeap();
    this.#front = undefined;
    return front;
  }

  #rise(scheduledEvent: ScheduledEvent): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(scheduledEvent);
    while (at > 0) {
      const above = (at - 1) >>> 1;
      const other = heap[above]!;
      if (!isBefore(scheduledEvent, other)) break;
      heap[at] = other;
      at = above;
    }

    heap[at] = scheduledEvent;
  }

  #takeFromHeap(): ScheduledEvent | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined || first === last) return first;
    this.#sink(last);
    return first;
  }

  /** Moves an event from the top of the heap down to its place. */
  #sink(scheduledEvent: ScheduledEvent): void {
    const heap = this.#heap;
    const { length } = heap;
    let at = 0;
    for (let below = 1; below < length; below = at * 2 + 1) {
      if (below + 1 < length && isBefore(heap[below + 1]!, heap[below]!)) below++;
      const other = heap[below]!;
      if (!isBefore(other, scheduledEvent)) break;
      heap[at] = other;
      at = below;
    }

    heap[at] = scheduledEvent;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  if (a.atMs !== b.atMs) return a.atMs < b.atMs;
  return a.tie !== b.tie ? a.tie < b.tie : a.number < b.number;
}
