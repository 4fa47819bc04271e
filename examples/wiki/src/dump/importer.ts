import { setTimeout as delay } from 'node:timers/promises';
import { WikiError } from '../errors.ts';
import { limits } from '../limits.ts';
import { normalizeTitle, parseTitle } from '../titles.ts';
import type { ImportedRevision, Wiki } from '../wiki.ts';

/** Revisions that are read ahead. Those of different pages are written at the same time. */
const windowSize = 32;
const retryMs = 500;
const outageMsMax = 120_000;

/** Imports revisions, those of each page in order. It keeps no position: the wiki knows the revisions that it has. */
export class Importer {
  readonly counts = { imported: 0, present: 0, refused: 0 };
  readonly #wiki: Wiki;
  readonly #onRefused: (message: string) => void;

  constructor(wiki: Wiki, onRefused: (message: string) => void) {
    this.#wiki = wiki;
    this.#onRefused = onRefused;
  }

  /** If `revisions` throws, all earlier ones are stored first. */
  async run(revisions: AsyncIterable<ImportedRevision>): Promise<void> {
    const window: { title: string; done: Promise<void> }[] = [];
    try {
      for await (const revision of revisions) {
        const title = normalizeTitle(revision.title);
        const previous = window.findLast((one) => one.title === title)?.done ?? Promise.resolve();
        // After a failure no later revision of the page is stored, so a second run keeps the order.
        const done = previous.then(() => this.#store(revision));
        // The failure is thrown when its turn comes.
        done.catch(() => undefined);
        if (window.push({ title, done }) > windowSize) await window.shift()!.done;
      }
    } finally {
      await Promise.all(window.map(({ done }) => done));
    }
  }

  async #store(revision: ImportedRevision): Promise<void> {
    for (const deadlineMs = Date.now() + outageMsMax; ; await delay(retryMs)) {
      try {
        const isNew = await this.#wiki.import({ ...revision, title: parseTitle(revision.title) });
        this.counts[isNew ? 'imported' : 'present']++;
        return;
      } catch (error) {
        if (!(error instanceof WikiError) || (error.status === 503 && Date.now() > deadlineMs)) throw error;
        if (error.status === 503) continue;
        this.counts.refused++;
        const title = JSON.stringify(revision.title.slice(0, limits.titleBytes));
        return this.#onRefused(`Refused ${title} of ${new Date(revision.atMs).toISOString()}: ${error.message}`);
      }
    }
  }
}
