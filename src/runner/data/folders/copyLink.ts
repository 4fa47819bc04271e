import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { ProcessGroup } from '../../instance/processGroup.ts';
import { dataRetryMs, dataRetryMsMax, linkRetryMs } from '../../limits.ts';
import type { Status } from './copier/messages.ts';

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
  /** The last mark that a complete round has covered; undefined before the first one of this connection, and while the copy is outdated. */
  mark: string | undefined;
  /** When the last round began that the copy has. */
  syncedMs = 0;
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
    for (let failures = 0; !this.#isOver; ) {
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
      this.#host.changed();
      await pause(failures === 0 ? linkRetryMs : Math.min(dataRetryMsMax, dataRetryMs * 2 ** (failures - 1)));
    }
  }

  async #run(link: Duplex): Promise<void> {
    this.#group = this.#host.startSender(link, ({ mark = this.mark, ageMs, bytes = this.bytes, problem = '' }) => {
      const isNews = (mark || undefined) !== this.mark || problem !== this.problem;
      this.mark = mark || undefined;
      this.bytes = bytes;
      this.problem = problem;
      if (ageMs !== undefined) this.syncedMs = performance.now() - ageMs;
      if (isNews) this.#host.changed();
    });
    await this.#group.ended;
  }
}
