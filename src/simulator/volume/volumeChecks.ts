import type { Volume } from '../../apps/hosting/index.ts';
import { blankStamp, dirtyStamp } from '../../apps/volume/index.ts';
import { assert } from '../../foundation/base/index.ts';
import { undamaged } from './damage.ts';
import { GoodDisk } from './goodDisk.ts';
import { geometry, type Image, type Medium, sectorBytes, sectorCount, sectorsOf } from './medium.ts';

export interface Mount extends Pick<Volume, 'term' | 'lineage'> {
  readonly model: GoodDisk;
  /** The mount that has taken its place. */
  successor?: Mount;
}

const regionCount = (sectorCount * sectorBytes) / geometry.regionBytes;

/** Checks what all mounts and disks of a run show. It throws at a violation. */
export class VolumeChecks {
  #newest: Mount = { term: 0, lineage: 'none', model: new GoodDisk(new Uint32Array(sectorCount)) };
  readonly #mounts: Mount[] = [this.#newest];
  /** By region and stamp. */
  readonly #contents = new Map<string, string>();

  onMount({ term, lineage }: Volume, found: Image): Mount {
    const before = this.#newest;
    const wasState = this.#mounts.some(({ model }) => model.onceAllowed(found));
    assert(wasState, `VOL-4: term ${term} begins with a state that the volume never had`);

    const mount: Mount = { term, lineage, model: new GoodDisk(found) };
    this.#mounts.push(mount);

    // A paused primary may mount after its successor.
    if (term < before.term) {
      mount.successor = before;
      return mount;
    }

    assert(lineage !== before.lineage || before.model.allows(found), `VOL-1: term ${term} lacks a flushed write`);
    before.successor = mount;
    this.#newest = mount;

    return mount;
  }

  /** A flush may return late on a former primary, but only with writes that its successor has found. */
  onFlush({ term, lineage, model, successor }: Mount): void {
    if (successor?.lineage !== lineage) return;

    assert(model.allows(successor.model.found), `VOL-2: the terms ${term} and ${successor.term} flush at once`);
  }

  /** `durable`: the disk of the primary or the named standby of a record with this lineage. */
  checkCopy(peer: string, lineage: string, durable: Medium): void {
    if (lineage !== this.#newest.lineage) return;

    assert(this.#newest.model.allows(durable.wholeImage.map(undamaged)), `VOL-1, VOL-5: ${peer} lacks a flushed write`);
  }

  checkStamps(peer: string, { stamps, image }: Medium): void {
    for (let region = 0; region < regionCount; region++) {
      const stamp = stamps.get(region) ?? blankStamp;
      if (stamp === dirtyStamp) continue;

      const key = `${region} ${stamp}`;
      const content = sectorsOf(region, geometry.regionBytes)
        .map((sector) => undamaged(image[sector]!))
        .join();
      assert(content === (this.#contents.get(key) ?? content), `VOL-3: region ${region} of ${peer} has a wrong stamp`);
      this.#contents.set(key, content);
    }
  }
}
