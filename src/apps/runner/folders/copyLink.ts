import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { type Coverage, monotonicMs, type Status } from '../copier/index.ts';
import { dataRetryMs, dataRetryMsMax } from '../data/index.ts';
import { linkRetryMs } from '../links/index.ts';
import type { ProcessGroup } from '../machine/index.ts';

export interface CopyLinkHost {
  dial(): Promise<Duplex | undefined>;
  startSender(link: Duplex, onStatus: (status: Status) => void): ProcessGroup;
  changed(): void;
}

/** Keeps a sender running for one copy of a folder. */
export class CopyLink {
  readonly #host: CopyLinkHost;
  #group: ProcessGroup | undefined;
  #isOver = false;
  /** The last mark that the copy has covered, and how far it has come. Undefined until it was complete on this connection. */
  mark: string | undefined;
  coverage: Coverage | undefined;
  /** When the last round began that the copy has confirmed. The time is monotonic. */
  confirmedMs = monotonicMs();
  bytes = 0;
  problem = '';

  constructor(host: CopyLinkHost) {
    this.#host = host;
    void this.#supervise();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#group?.kill();
  }

  async #supervise(): Promise<void> {
    for (let failures = 0; !this.#isOver;) {
      const link = await this.#host.dial();
      if (link === undefined || this.#isOver) {
        link?.destroy();
        await pause(linkRetryMs);
        continue;
      }

      await this.#run(link).catch((error: Error) => void (this.problem = error.message));
      link.destroy();
      failures = this.mark === undefined ? failures + 1 : 0;
      this.mark = undefined;
      this.coverage = undefined;
      this.#host.changed();
      await pause(failures === 0 ? linkRetryMs : Math.min(dataRetryMsMax, dataRetryMs * 2 ** (failures - 1)));
    }
  }

  async #run(link: Duplex): Promise<void> {
    this.#group = this.#host.startSender(link, (status) => this.#onStatus(status));
    await this.#group.ended;
  }

  #onStatus({
    mark = this.mark,
    commitsMs,
    filesMs,
    roundMs = this.confirmedMs,
    bytes = this.bytes,
    problem = '',
  }: Status): void {
    const isNews = mark !== this.mark || problem !== this.problem;
    this.mark = mark;
    this.confirmedMs = roundMs;
    this.bytes = bytes;
    this.problem = problem;

    if (commitsMs !== undefined && filesMs !== undefined) this.coverage = { commitsMs, filesMs };
    if (isNews) this.#host.changed();
  }
}
