import type { Clock } from '../../../foundation/world/index.ts';
import type { Client } from '../client.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { slowEntriesUsual, slowFastMicrosMax, slowLogExcerpt, slowMicrosUsual } from '../limits.ts';
import type { Announcement } from '../pubsub/messages.ts';
import type { CommandExcerpt } from './commandExcerpt.ts';

export interface SlowEntry extends CommandExcerpt {
  /** When the command ended, in microseconds since 1970. So ids order the entries of all peers. */
  readonly id: number;
  readonly micros: number;
  readonly address: string;
  readonly clientName: string;
}

/** Redis does not call these fast, because they may have to free a collection. Here that takes no time. */
const alsoFast: ReadonlySet<string> = new Set(['set', 'setex', 'psetex']);

/** The commands of this peer's clients for which the store took long. */
export class SlowLog {
  /** Negative: nothing is logged. */
  thresholdMicros: number = slowMicrosUsual;
  entriesMax: number = slowEntriesUsual;
  readonly #clock: Clock;
  #entries: SlowEntry[] = [];
  #lastId = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get newestFirst(): readonly SlowEntry[] {
    return [...this.#entries].reverse();
  }

  /** Whether the words of such a command must be kept until its time is known. `count`: the number of words. */
  concerns({ name, flags }: CommandEntry, count: number): boolean {
    if (this.thresholdMicros < slowFastMicrosMax) return this.thresholdMicros >= 0;
    return name === 'exec' || count > slowLogExcerpt.wordsMax || !(flags.includes('fast') || alsoFast.has(name));
  }

  onReply(excerpt: CommandExcerpt, { remote, name }: Client, tookMs: number): void {
    const micros = Math.round(1_000 * tookMs);
    if (this.thresholdMicros < 0 || micros < this.thresholdMicros) return;

    this.#lastId = Math.max(this.#lastId + 1, Math.floor(1_000 * this.#clock.wallMs()));
    if (this.thresholdMicros >= slowFastMicrosMax && this.#sharesWait(excerpt, remote, this.#lastId - micros / 2))
      return;

    this.#entries.push({ ...excerpt, id: this.#lastId, micros, address: remote, clientName: name });
    this.#trim();
  }

  /** The commands of a pipeline wait together. One of each kind stands for them, so that they push out no others. */
  #sharesWait({ words }: CommandExcerpt, address: string, halfwayMicros: number): boolean {
    const isAlike = (other: SlowEntry): boolean => other.address === address && other.words[0] === words[0];
    const nearest = this.#entries.findLast((other) => other.id < halfwayMicros || isAlike(other));
    return nearest !== undefined && nearest.id >= halfwayMicros;
  }

  configure({ thresholdMicros, entriesMax }: Announcement & { readonly kind: 'slowLogSetting' }): void {
    this.thresholdMicros = thresholdMicros ?? this.thresholdMicros;
    this.entriesMax = entriesMax ?? this.entriesMax;
    this.#trim();
  }

  reset(): void {
    this.#entries = [];
  }

  #trim(): void {
    while (this.#entries.length > this.entriesMax) this.#entries.shift();
  }
}
