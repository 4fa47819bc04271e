import type { DatabaseOrder } from '../data/dataOrder.ts';

/**
 * OPS-1: a restore of an application does not wait for a silent peer, whose instance may wake and write. So a database
 * refuses clients from the hold for the point that undoes the restore, until its own restore has ended.
 */
export class RestoreFence {
  /** The last restore of the database at the time of that hold. */
  #atHold: { readonly lineage: string | undefined } | undefined;
  isClosed = false;

  follow({ record: { hold, restore }, spec }: Pick<DatabaseOrder, 'record' | 'spec'>): void {
    if (!spec?.isRestoring) this.#atHold = undefined;
    else if (hold !== undefined) this.#atHold = { lineage: restore?.lineage };

    const isAwaited = this.#atHold !== undefined && this.#atHold.lineage === restore?.lineage;
    const isRunning = spec?.isRestoring === true && restore !== undefined && restore.outcome === undefined;
    this.isClosed = isAwaited || isRunning;
  }
}
