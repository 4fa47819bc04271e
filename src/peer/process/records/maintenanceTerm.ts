import { ledRecordCell } from '../../../store/cell/index.ts';
import { type Fence, ManagerTerm, systemRecords } from '../../../store/records/index.ts';
import { type RecordStore, recordClientOf } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';

/** Elects the peer that orders certificates, keeps DNS and writes regular backups. */
export class MaintenanceTerm {
  /** The name of this peer. */
  readonly peer: string;
  readonly #root: Pick<Root, 'records' | 'state'>;
  readonly #term: ManagerTerm;
  /** All tasks share one attempt. Otherwise each could end the term of another. */
  #acquiring: Promise<Fence | undefined> | undefined;

  constructor(root: Pick<Root, 'records' | 'recordBridge' | 'state'>, peer: string) {
    this.peer = peer;
    this.#root = root;
    this.#term = new ManagerTerm(recordClientOf(root.recordBridge), systemRecords.maintenanceManager, peer);
  }

  /** Returns the records with fenced writes if this peer is the manager now. */
  async acquire(): Promise<RecordStore | undefined> {
    if (ledRecordCell((await this.#root.state()).replicas) === undefined) return undefined;
    this.#acquiring ??= new Promise<Fence | undefined>((done) => this.#term.acquire(done)).finally(() => {
      this.#acquiring = undefined;
    });
    const fence = await this.#acquiring;
    return fence && this.#root.records.fencedBy(fence);
  }
}
