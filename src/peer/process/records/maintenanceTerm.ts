import { ledRecordCell } from '../../../cell/index.ts';
import { type Fence, ManagerTerm, systemRecords } from '../../../records/index.ts';
import type { Root } from '../root.ts';
import { type RecordStore, recordClientOf } from './recordStore.ts';

/** Elects the peer that orders certificates and writes regular backups. */
export class MaintenanceTerm {
  readonly #root: Pick<Root, 'records' | 'state'>;
  readonly #term: ManagerTerm;
  /** Both tasks share one attempt. Otherwise each could end the term of the other. */
  #acquiring: Promise<Fence | undefined> | undefined;

  /** `peer`: the name of this peer. */
  constructor(root: Pick<Root, 'records' | 'recordBridge' | 'state'>, peer: string) {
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
