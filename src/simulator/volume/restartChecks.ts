import { noPeer, successorOf, type Volume } from '../../apps/hosting/index.ts';
import { dirtyStamp, type RestartFindings } from '../../apps/volume/index.ts';
import { assert } from '../../foundation/base/index.ts';
import { isDamaged, undamaged } from './damage.ts';
import type { DiskModel } from './diskModel.ts';
import { geometry, sectorsOf } from './medium.ts';

/** VOL-18: checks that a primary fixes or reports the damage that its restart has hidden. It throws at a violation. */
export class RestartChecks {
  readonly #disks: ReadonlyMap<string, DiskModel>;
  /** By peer: the damaged sectors in the regions that were dirty at its start, unless it has reported them. */
  readonly #hidden = new Map<string, readonly number[]>();

  constructor(disks: ReadonlyMap<string, DiskModel>) {
    this.#disks = disks;
  }

  /** One copy is damaged at a time, so all earlier damage is gone. */
  onDamage(): void {
    this.#hidden.clear();
  }

  onStart(peer: string): void {
    const { stamps, image } = this.#disks.get(peer)!.current;
    const dirty = [...stamps.keys()].filter((region) => stamps.get(region) === dirtyStamp);
    const sectors = dirty.flatMap((region) => sectorsOf(region, geometry.regionBytes));

    this.#hidden.set(
      peer,
      sectors.filter((sector) => isDamaged(image[sector]!) && this.#isOnlyOn(peer, sector)),
    );
  }

  /** A primary without a witness has nothing to compare with. */
  onLead(record: Volume): void {
    if (record.origin !== '' || successorOf(record) === noPeer) this.#hidden.delete(record.primary);
  }

  onFindings(peer: string, { isComplete, undecided }: RestartFindings): void {
    const reported = undecided.flatMap((extent) => sectorsOf(extent, geometry.extentBytes));
    const rest = this.#hidden.get(peer)?.filter((sector) => isComplete && !reported.includes(sector));

    this.#hidden.set(peer, rest ?? []);
  }

  onChecked(record: Volume): void {
    const { primary } = record;
    const own = this.#disks.get(primary)!.current.image;
    const witness = this.#disks.get(successorOf(record))?.current.image;

    for (const sector of this.#hidden.get(primary) ?? []) {
      const isWorse = isDamaged(own[sector]!) && witness?.[sector] === undamaged(own[sector]!);
      assert(!isWorse, `VOL-18: ${primary} mounts with the damaged sector ${sector} after its restart`);
    }

    this.#hidden.delete(primary);
  }

  #isOnlyOn(peer: string, sector: number): boolean {
    return [...this.#disks].every(([other, { current }]) => other === peer || !isDamaged(current.image[sector]!));
  }
}
