import { monitorBacklogBytesMax } from '../limits.ts';
import type { Announcement, MonitorLine } from '../pubsub/messages.ts';

interface MonitorFeedHost {
  atTurnEnd(run: () => void): void;
  send(announcement: Announcement, done: () => void): void;
}

/** Commands on their way to a peer with monitors. One message is in flight, so that they cannot fill the link. */
export class MonitorFeed {
  /** The time of the peer's last request for them. */
  askedMs = 0;
  readonly #host: MonitorFeedHost;
  #lines: MonitorLine[] = [];
  #bytes = 0;
  #skipped = 0;
  #isSending = false;

  constructor(host: MonitorFeedHost) {
    this.#host = host;
  }

  add(line: MonitorLine): void {
    // Its keys are sent once more with its origin.
    this.#bytes += 2 * line.text.length;
    if (this.#bytes <= monitorBacklogBytesMax) this.#lines.push(line);
    else this.#skipped++;

    if (this.#isSending) return;
    this.#isSending = true;
    this.#host.atTurnEnd(() => this.#send());
  }

  #send(): void {
    this.#isSending = this.#bytes > 0;
    if (!this.#isSending) return;

    const announcement = { kind: 'monitored', lines: this.#lines, skipped: this.#skipped } as const;
    this.#lines = [];
    this.#bytes = 0;
    this.#skipped = 0;
    this.#host.send(announcement, () => this.#send());
  }
}
