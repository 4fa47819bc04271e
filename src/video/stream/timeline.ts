import type { Announcement } from './announcement.ts';

/** The announcements of one rendition, by sequence number. A later epoch replaces an earlier one (TV-2). */
export class Timeline {
  readonly #windowSegments: number;
  readonly #announcements = new Map<number, Announcement>();
  #newest: Announcement | undefined;

  /** Keeps the last `windowSegments` sequence numbers. */
  constructor(windowSegments = Number.POSITIVE_INFINITY) {
    this.#windowSegments = windowSegments;
  }

  get newest(): Announcement | undefined {
    return this.#newest;
  }

  get(sequence: number): Announcement | undefined {
    return this.#announcements.get(sequence);
  }

  /** Returns false if the segment is known, too old, or of an ingest that was replaced. */
  add(announcement: Announcement): boolean {
    const { epoch, sequence } = announcement;
    const newest = this.#newest ?? announcement;
    if (epoch > newest.epoch) this.#remove((other) => other.sequence >= sequence);
    else if (!this.#fits(announcement, newest)) return false;
    this.#announcements.set(sequence, announcement);
    if (epoch === newest.epoch ? sequence < newest.sequence : epoch < newest.epoch) return true;

    this.#newest = announcement;
    if (Number.isFinite(this.#windowSegments)) this.#remove((old) => old.sequence <= sequence - this.#windowSegments);
    return true;
  }

  /** Returns up to `count` announcements without a gap that end with the newest one. */
  last(count: number): Announcement[] {
    const run: Announcement[] = [];
    for (let one = this.#newest; one !== undefined && run.length < count; one = this.get(one.sequence - 1))
      run.push(one);
    return run.reverse();
  }

  #fits({ epoch, sequence }: Announcement, newest: Announcement): boolean {
    if (sequence <= newest.sequence - this.#windowSegments || (this.get(sequence)?.epoch ?? -1) >= epoch) return false;
    if (epoch === newest.epoch) return true;
    return ![...this.#announcements.values()].some((other) => other.epoch > epoch && other.sequence <= sequence);
  }

  #remove(isGone: (announcement: Announcement) => boolean): void {
    for (const one of this.#announcements.values()) if (isGone(one)) this.#announcements.delete(one.sequence);
  }
}
