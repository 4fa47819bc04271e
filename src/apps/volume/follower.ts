import { noLineage } from './disk.ts';
import { extentsIn, rangeOf } from './geometry.ts';
import type { VolumeHost } from './host.ts';
import type { LocalImage } from './localImage.ts';
import { type CopyReply, type CopyRequest, damagedDigestOf, type Link, labelOf } from './messages.ts';

/** Executes the requests of one link from the primary. */
export class Follower {
  readonly #host: VolumeHost;
  readonly #image: LocalImage;
  readonly #link: Link<CopyReply, CopyRequest>;
  readonly #lineage: string;
  #phase: 'behind' | 'whole' | 'closed' = 'behind';

  constructor(host: VolumeHost, image: LocalImage, link: Link<CopyReply, CopyRequest>, lineage: string) {
    this.#host = host;
    this.#image = image;
    this.#link = link;
    this.#lineage = lineage;

    link.listen({ onMessage: (request) => this.#execute(request), onClose: () => this.close() });
  }

  /** Whether the image has all that the primary has sent, and all before that. */
  get isWhole(): boolean {
    return this.#phase === 'whole';
  }

  close(): void {
    this.#phase = 'closed';
    this.#link.close();
  }

  #execute(request: CopyRequest): void {
    const image = this.#image;

    switch (request.kind) {
      case 'compare':
        return this.#sendDigests(request.region);
      case 'read':
        return this.#sendExtent(request.extent);
      case 'beginRepair':
        image.beginRepair();
        return this.#reply({ kind: 'stamps', stamps: new Map(image.stamps) });
      case 'endRepair':
        image.endRepair(this.#lineage);
        image.noteVerified();
        this.#phase = 'whole';
        break;
      case 'write':
        image.write(request.changes);
        break;
      case 'stamp':
        image.stamp(request.regions, request.stamp);
        break;
      case 'sync':
        image.sync();
        break;
    }

    this.#reply({ kind: 'done' });
  }

  #sendDigests(region: number): void {
    const { disk, geometry } = this.#host;
    const { lineage, isRejected, isVerified } = this.#image;

    disk.read(rangeOf(region, geometry.regionBytes), (bytes, damaged) => {
      const digests = extentsIn(bytes, geometry).map((extent) => this.#host.digest(extent));
      for (const { offset } of damaged)
        digests[Math.floor(offset / geometry.extentBytes) % digests.length] = damagedDigestOf(this.#host.peer);

      const label = labelOf(isRejected ? noLineage : lineage, isVerified && disk.hasChecksums());
      this.#link.send({ kind: 'digests', digests: [...digests, label] });
    });
  }

  #sendExtent(extent: number): void {
    const { disk, geometry } = this.#host;

    disk.read(rangeOf(extent, geometry.extentBytes), (bytes) => this.#link.send({ kind: 'extent', bytes }));
  }

  #reply(reply: CopyReply): void {
    this.#host.disk.afterAll(() => this.#link.send(reply));
  }
}
