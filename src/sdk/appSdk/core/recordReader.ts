import { prefixRange } from '../../../foundation/base/index.ts';
import type { ChangePosition, ChangeRow } from '../../../store/command/index.ts';
import type { AppHost } from './appHost.ts';
import { polledChanges } from './limits.ts';
import { leaseKey, readAll, recordPrefix } from './records.ts';
import { RecordView } from './recordView.ts';

const records = prefixRange(recordPrefix);

/** Reads the records of an application, unless the change feed shows that the last view is still current. */
export class RecordReader {
  readonly #host: AppHost;
  /** The last view contains all changes before this position. */
  #since: ChangePosition | undefined;

  constructor(host: AppHost) {
    this.#host = host;
  }

  /** `done` gets undefined if the store did not answer. */
  read(last: RecordView, done: (view: RecordView | undefined) => void): void {
    const since = this.#since;
    this.#host.call({ kind: 'changes', ...records, since, ...polledChanges, waits: false, locks: false }, (feed) => {
      if (feed?.kind !== 'changes') return done(undefined);
      // If the records lie in several cells, the answer covers only the first.
      const isComplete = since !== undefined && !feed.missed && feed.to === records.to;
      if (isComplete && feed.changes.every((change) => isRenewal(change, last))) {
        this.#since = feed.next;
        return done(last);
      }
      this.#host.call(readAll(recordPrefix), (answer) => {
        if (answer?.kind !== 'rows') return done(undefined);
        this.#since = feed.next;
        done(new RecordView(answer.rows, last));
      });
    });
  }
}

function isRenewal({ kind, key }: ChangeRow, view: RecordView): boolean {
  const prefix = leaseKey('');
  return kind === 'put' && key.startsWith(prefix) && view.isAlive(key.slice(prefix.length));
}
