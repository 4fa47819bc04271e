import { assert } from '../../foundation/base/index.ts';
import type { Stamp } from './disk.ts';
import type { Change } from './geometry.ts';
import { backlogBytesMax } from './limits.ts';
import { Repair, type RepairSource } from './repair.ts';
import type { RequestQueue } from './requestQueue.ts';

type Phase =
  { readonly kind: 'connecting' | 'waiting' | 'whole' } | { readonly kind: 'repairing'; readonly repair: Repair };

/** Flushes are numbered from 1. */
export const noFlush = 0;

/** Another copy, as the primary sees it over one link. Each link begins with a repair, which may find nothing. */
export class RemoteCopy {
  readonly requests: RequestQueue;
  #phase: Phase = { kind: 'connecting' };
  #flushed = noFlush;

  constructor(requests: RequestQueue) {
    this.requests = requests;

    // Only a copy that has replied may take the one turn for a repair.
    requests.send({ kind: 'sync' }, () => {
      this.#phase = { kind: 'waiting' };
    });
  }

  get phase(): Phase['kind'] | 'closed' {
    return this.requests.isClosed ? 'closed' : this.#phase.kind;
  }

  /** The last flush whose writes are all on its disk. */
  get flushed(): number {
    return this.#flushed;
  }

  /** Whether it gets writes, and cannot keep up with them. */
  get isLagging(): boolean {
    return this.#phase.kind !== 'connecting' && this.requests.isCongested;
  }

  beginRepair(source: RepairSource, onWhole: () => void): void {
    assert(this.phase === 'waiting', 'a link has one repair');

    const repair = new Repair(source, this.requests, () => {
      this.requests.send({ kind: 'endRepair' });
      this.#phase = { kind: 'whole' };
      onWhole();
    });

    this.#phase = { kind: 'repairing', repair };
  }

  /** `parts`: those of one write, by their regions. `mayFallBehind`: writes do not wait for this copy. */
  write(parts: ReadonlyMap<number, Change>, mayFallBehind: boolean): void {
    const phase = this.#phase;
    const changes: Change[] = [];

    for (const [region, part] of parts) {
      if (mayFallBehind && this.isLagging && phase.kind === 'repairing') phase.repair.postpone(region);

      const isWanted = phase.kind === 'repairing' ? phase.repair.noteWrite(region, part) : phase.kind === 'whole';
      if (isWanted) changes.push(part);
    }

    if (changes.length > 0) this.requests.send({ kind: 'write', changes });
    if (mayFallBehind && this.requests.openBytes > backlogBytesMax) this.requests.close();
  }

  /** VOL-4: a copy counts only when it is whole. */
  flush(number: number, mayWait: boolean): void {
    if (this.#phase.kind !== 'whole') return;

    this.requests.send({ kind: 'sync', mayWait }, () => {
      this.#flushed = number;
    });
  }

  stamp(all: readonly number[], stamp: Stamp): void {
    const regions = all.filter((region) => this.#isEqual(region));
    if (regions.length > 0) this.requests.send({ kind: 'stamp', regions, stamp });
  }

  #isEqual(region: number): boolean {
    return this.#phase.kind === 'repairing' ? this.#phase.repair.isEqual(region) : this.#phase.kind === 'whole';
  }
}
