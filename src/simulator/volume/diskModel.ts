import {
  type Change,
  type DamagedSector,
  type Disk,
  type DiskOperation,
  dirtyStamp,
  type Range,
  rangeOf,
  unitsOf,
} from '../../apps/volume/index.ts';
import type { Random } from '../../foundation/base/index.ts';
import { damaged, failsChecksum, isDamaged, undamaged, withoutChecksum } from './damage.ts';
import { geometry, Medium, sectorBytes, sectorsOf } from './medium.ts';

/** A change that a power loss keeps or loses as a whole. */
type Atom = (medium: Medium) => unknown;

/** Runs a callback later, unless its process has ended by then. */
export type After = (delayMs: number, run: () => void) => void;

const syncMsMax = 12;
const slowSyncMsMax = 1_500;
const slowSyncShare = 0.003;

/** A disk with a cache. It outlives the processes that open it. */
export class DiskModel {
  readonly durable: Medium = new Medium();
  readonly #random: Random;
  readonly #onOperation: (operation: DiskOperation) => void;
  readonly #unsynced: Atom[] = [];
  #cache = new Medium();
  /** Its last damage has hit sectors that never had checksums. */
  #hasOldSectors = false;
  /** A broken disk finishes no operation. */
  isBroken = false;

  constructor(random: Random, onOperation: (operation: DiskOperation) => void) {
    this.#random = random;
    this.#onOperation = onOperation;
  }

  /** The state that a read finds. */
  get current(): Medium {
    return this.#cache;
  }

  /** Changes sectors behind the back of the process. */
  damage(sectors: readonly number[], hasChecksums: boolean): void {
    this.#hasOldSectors = !hasChecksums;
    for (const atom of this.#unsynced.splice(0)) atom(this.durable);

    for (const { image } of [this.durable, this.#cache])
      for (const sector of sectors) image[sector] = damaged(image[sector]!, hasChecksums);
  }

  /** Returns the disk for one process. Operations that have not begun end with that process. */
  open(after: After): Disk {
    this.#loseChecksumsOfDirtyRegions();

    const queue: { readonly delayMs: number; readonly run: () => void }[] = [];

    const work = (): void => {
      if (this.isBroken) return;

      do {
        queue[0]!.run();
        queue.shift();
      } while (queue[0]?.delayMs === 0);

      if (queue.length > 0) after(queue[0]!.delayMs, work);
    };

    const enqueue = (delayMs: number, run: () => void): void => {
      queue.push({ delayMs, run });
      if (queue.length === 1) after(delayMs, work);
    };

    return {
      stored: this.#cache.clone(),
      hasChecksums: () => !(this.#hasOldSectors && this.#cache.image.some(isDamaged)),
      apply: (operation) => enqueue(operation.kind === 'sync' ? this.#drawSyncMs() : 0, () => this.#execute(operation)),
      read: (range, done) => enqueue(this.#drawSyncMs(), () => done(this.#bytesIn(range), this.#damageIn(range))),
      afterAll: (done) => enqueue(0, done),
    };
  }

  /** Keeps a random part of what was not synced. */
  losePower(): void {
    const keptShare = this.#random.fraction();
    for (const atom of this.#unsynced.splice(0)) if (this.#random.chance(keptShare)) atom(this.durable);

    this.#cache = this.durable.clone();
  }

  #loseChecksumsOfDirtyRegions(): void {
    const dirty = [...this.#cache.stamps].flatMap(([region, stamp]) => (stamp === dirtyStamp ? region : []));

    for (const sector of dirty.flatMap((region) => sectorsOf(region, geometry.regionBytes)))
      for (const { image } of [this.durable, this.#cache]) image[sector] = withoutChecksum(image[sector]!);
  }

  #bytesIn({ offset, length }: Range): Uint8Array {
    const values = this.#cache.image.subarray(offset / sectorBytes, (offset + length) / sectorBytes);

    return new Uint8Array(values.map(withoutChecksum).buffer);
  }

  #damageIn(range: Range): readonly DamagedSector[] {
    const { image } = this.#cache;
    const sectors = unitsOf(range, sectorBytes).filter((sector) => failsChecksum(image[sector]!));

    return sectors.map((sector) => ({ ...rangeOf(sector, sectorBytes), checksum: undamaged(image[sector]!) }));
  }

  #drawSyncMs(): number {
    return this.#random.between(1, this.#random.chance(slowSyncShare) ? slowSyncMsMax : syncMsMax);
  }

  #execute(operation: DiskOperation): void {
    if (operation.kind === 'sync') for (const atom of this.#unsynced.splice(0)) atom(this.durable);

    for (const atom of this.#atomsOf(operation)) {
      atom(this.#cache);
      this.#unsynced.push(atom);
    }

    this.#onOperation(operation);
  }

  #atomsOf(operation: DiskOperation): readonly Atom[] {
    switch (operation.kind) {
      case 'sync':
        return [];
      case 'write':
        return atomsOfWrite(operation.change);
      case 'stamp':
        return [({ stamps }) => stamps.set(operation.region, operation.stamp)];
      case 'header':
        return [(medium) => (medium.header = operation.header)];
      case 'save':
        return this.#atomsOfCopy(operation.extent, 'image', 'savedImage');
      case 'restore':
        return this.#atomsOfCopy(operation.extent, 'savedImage', 'image');
      case 'markSaved':
        return [({ saved }) => saved.add(operation.extent)];
      case 'dropSaved':
        return [({ saved }) => saved.clear(), ({ savedImage }) => savedImage.fill(0)];
      case 'setSavedAside':
        return [setSavedAside];
      case 'retireSaved':
        return [retireSaved];
      case 'recover':
        return this.#atomsOfRecovery(operation.sector, operation.bytes);
    }
  }

  #atomsOfRecovery(sector: DamagedSector, bytes: Uint8Array): readonly Atom[] {
    const isCurrent = this.#damageIn(sector)[0]?.checksum === sector.checksum;

    return isCurrent ? atomsOfWrite({ ...sector, bytes }) : [];
  }

  #atomsOfCopy(extent: number, from: 'image' | 'savedImage', to: 'image' | 'savedImage'): readonly Atom[] {
    return sectorsOf(extent, geometry.extentBytes).map((sector) => {
      const value = withoutChecksum(this.#cache[from][sector]!);
      return (medium) => (medium[to][sector] = value);
    });
  }
}

function atomsOfWrite({ offset, length, bytes = new Uint8Array(length) }: Change): readonly Atom[] {
  const values = [...new Uint32Array(bytes.slice().buffer)];

  return values.map((value, i) => (medium) => (medium.image[offset / sectorBytes + i] = value));
}

function setSavedAside(medium: Medium): void {
  if (medium.saved.size > 0) medium.aside = medium.savedSectors;
  retireSaved(medium);
}

function retireSaved(medium: Medium): void {
  medium.retired = [...medium.retired, medium.savedSectors];
  medium.saved.clear();
}
