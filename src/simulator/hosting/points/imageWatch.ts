import type { App, Assignment } from '../../../apps/hosting/index.ts';
import type { RunLog } from '../runLog.ts';
import type { WriteJournal } from './writeJournal.ts';

/** POINT-4: checks the images of `web` as they really start on its volume. */
export class ImageWatch {
  readonly #journal: WriteJournal;
  readonly #log: RunLog;
  /** Their digests, in the order of their first releases. */
  readonly #images: string[] = [];
  /** An operator has accepted that older images meet the files of this many. */
  #acceptedCount = 0;

  constructor(journal: WriteJournal, log: RunLog) {
    this.#journal = journal;
    this.#log = log;
  }

  onApp({ releases }: App): void {
    for (const { services } of releases) {
      const digest = services.find(({ name }) => name === 'web')?.container?.image?.digest;
      if (digest !== undefined && !this.#images.includes(digest)) this.#images.push(digest);
    }
  }

  /** An operator has chosen a release without its data. */
  onRollback(): void {
    this.#acceptedCount = this.#images.length;
  }

  /** `files`: the entries of the ledger that the volume has. */
  onStart(task: Assignment, files: readonly number[]): void {
    if (task.service !== 'web') return;

    const rankOf = ({ container }: Assignment): number => this.#images.indexOf(container!.image!.digest);
    const ranks = this.#journal.among(files).map(({ author }) => rankOf(author.task!));

    if (ranks.some((rank) => rank > rankOf(task) && rank >= this.#acceptedCount))
      this.#log.violate(`POINT-4: the image of v${task.release} has started on files of a newer one`);
  }
}
