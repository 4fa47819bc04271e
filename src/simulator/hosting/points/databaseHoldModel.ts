import { type Database, type HoldState, holdMsMax } from '../../../apps/hosting/index.ts';
import type { PostgresModel } from '../../models/index.ts';
import type { Ledger } from '../ledger.ts';

interface Holding {
  readonly id: string;
  /** The commit that marks the point; undefined if the server has refused it. */
  readonly mark: number | undefined;
  /** On the monotonic clock. */
  readonly endMs: number;
}

/** Models `DatabaseHold`: a primary marks its log, and keeps the replies from its clients until the release. */
export class DatabaseHoldModel {
  readonly #server: PostgresModel;
  readonly #ledger: Ledger;
  #holding: Holding | undefined;
  #state: HoldState | undefined;

  constructor(server: PostgresModel, ledger: Ledger) {
    this.#server = server;
    this.#ledger = ledger;
  }

  get isHolding(): boolean {
    return this.#holding !== undefined;
  }

  /** `record`: undefined unless this copy is an open primary. */
  stateFor(record: Database | undefined): HoldState | undefined {
    const id = record?.hold?.id;
    if (id === undefined) return undefined;

    return this.#state?.id === id ? this.#state : { id, stage: 'ready' };
  }

  /** `record`: as above. */
  follow(record: Database | undefined): void {
    const id = record?.hold?.phase === 'holding' ? record.hold.id : undefined;
    const isWhole = this.#state?.stage === 'held' && record !== undefined;
    if (id !== this.#holding?.id) this.#end(isWhole ? 'released' : 'broken');
    if (id === undefined || id === this.#state?.id) return;

    const mark = this.#server.commit();
    if (mark !== undefined) this.#ledger.marks.set(mark, id);

    this.#holding = { id, mark, endMs: performance.now() + holdMsMax };
    this.#state = { id, stage: 'ready' };
  }

  step(): void {
    if (this.#holding === undefined) return;

    const { id, mark, endMs } = this.#holding;
    if (mark === undefined || performance.now() >= endMs) return this.#end('broken');

    const commit = this.#state!.stage === 'ready' ? this.#ledger.acknowledgementOf(mark) : undefined;
    if (commit === undefined) return;

    this.#state = { id, stage: 'held', mark: { atMs: this.#ledger.timeOf(mark), xid: this.#ledger.xidOf(commit) } };
  }

  #end(stage: 'released' | 'broken'): void {
    if (this.#holding === undefined) return;

    this.#holding = undefined;
    this.#state = { ...this.#state!, stage };
  }
}
