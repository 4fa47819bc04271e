import type { Bytes } from '../../foundation/base/index.ts';
import { blankStamp, dirtyStamp, type Stamp } from './disk.ts';
import { applyTo, type Change, extentsIn, rangeOf } from './geometry.ts';
import type { VolumeHost } from './host.ts';
import { repairRequestsPerRegion } from './limits.ts';
import type { LocalImage } from './localImage.ts';
import type { RequestQueue } from './requestQueue.ts';
import type { SectorRecovery } from './sectorRecovery.ts';

/** The copy of the primary. */
export interface RepairSource {
  readonly host: VolumeHost;
  readonly image: LocalImage;
  readonly recovery: SectorRecovery;
}

/** A region that both sides read at the same point in the order of writes. */
interface Comparison {
  readonly region: number;
  /** The writes since that point. The copy gets them too, so they make no further extent differ. */
  readonly later: Change[];
  own?: Bytes;
  digests?: readonly string[];
}

/** Makes a copy equal to the primary, one region at a time, while writes continue. */
export class Repair {
  readonly #host: VolumeHost;
  readonly #image: LocalImage;
  readonly #recovery: SectorRecovery;
  readonly #requests: RequestQueue;
  readonly #onEqual: () => void;
  /** The regions that are still to be compared. Undefined until the copy has sent its stamps. */
  #pending: Set<number> | undefined;
  #comparison: Comparison | undefined;

  /** `onEqual` is called when all differences have been sent. */
  constructor({ host, image, recovery }: RepairSource, requests: RequestQueue, onEqual: () => void) {
    this.#host = host;
    this.#image = image;
    this.#recovery = recovery;
    this.#requests = requests;
    this.#onEqual = onEqual;

    requests.send({ kind: 'beginRepair' }, (reply) => {
      if (reply.kind !== 'stamps') return requests.close();

      this.#pending = differingRegions(image.stamps, reply.stamps);
      this.#compareNext();
    });
  }

  /** Whether the copy has the primary's content of a region, once it has executed all that was sent. */
  isEqual(region: number): boolean {
    return this.#pending?.has(region) === false && region !== this.#comparison?.region;
  }

  /** Returns whether the copy must get a write. A pending region gets none, because its comparison will find them. */
  noteWrite(region: number, change: Change): boolean {
    if (region !== this.#comparison?.region) return this.isEqual(region);

    this.#comparison.later.push(change);
    return true;
  }

  /** Leaves the next writes to a region to a later comparison. */
  postpone(region: number): void {
    if (this.isEqual(region)) this.#pending!.add(region);
  }

  #compareNext(): void {
    const [region] = this.#pending!;
    if (region === undefined) return this.#onEqual();

    this.#pending!.delete(region);
    this.#compare(region);
  }

  #compare(region: number): void {
    if (this.#requests.isClosed) return;

    const comparison: Comparison = { region, later: [] };
    this.#comparison = comparison;

    const onRead = (bytes: Bytes): void => {
      comparison.own = bytes;
      this.#finish(comparison);
    };
    this.#recovery.readOnce(rangeOf(region, this.#host.geometry.regionBytes), onRead, () => this.#compare(region));

    this.#requests.send({ kind: 'compare', region }, (reply) => {
      if (reply.kind !== 'digests') return this.#requests.close();

      comparison.digests = reply.digests;
      this.#finish(comparison);
    });
  }

  /** Sends the differences once both sides have read. */
  #finish(comparison: Comparison): void {
    const { region, own, digests } = comparison;
    if (own === undefined || digests === undefined || this.#requests.isClosed) return;

    const { geometry } = this.#host;
    const start = region * geometry.regionBytes;
    const differing = extentsIn(own, geometry)
      .map((bytes, i) => ({ offset: start + i * bytes.length, length: bytes.length, bytes }))
      .filter(({ bytes }, i) => this.#host.digest(bytes) !== digests[i]);

    this.#send(comparison, own, differing);
  }

  /** One request is open at a time, so that many repairs together do not choke a slow link. */
  #send(comparison: Comparison, own: Bytes, differing: Change[]): void {
    const { region, later } = comparison;
    const { regionBytes, extentBytes } = this.#host.geometry;
    const start = region * regionBytes;

    // The extents are views of `own`. They arrive after the later writes, and must not undo them.
    for (const change of later.splice(0)) applyTo(own, start, change);

    const changes = differing.splice(0, regionBytes / extentBytes / repairRequestsPerRegion).map(withoutZeros);
    if (differing.length > 0)
      return this.#requests.send({ kind: 'write', changes }, () => this.#send(comparison, own, differing));
    if (changes.length > 0) this.#requests.send({ kind: 'write', changes });

    // With this stamp an interrupted repair does not read the region again.
    const stamp = this.#image.stampOf(region);
    if (stamp !== dirtyStamp) this.#requests.send({ kind: 'stamp', regions: [region], stamp });

    this.#compareNext();
  }
}

/** VOL-3: all other regions are equal. */
function differingRegions(own: ReadonlyMap<number, Stamp>, other: ReadonlyMap<number, Stamp>): Set<number> {
  const mayDiffer = (region: number): boolean =>
    own.get(region) === dirtyStamp || (own.get(region) ?? blankStamp) !== (other.get(region) ?? blankStamp);

  return new Set([...own.keys(), ...other.keys()].filter(mayDiffer).sort((a, b) => a - b));
}

/** A discard needs neither bandwidth nor space. */
function withoutZeros(change: Change): Change {
  return change.bytes?.some((byte) => byte !== 0) ? change : { ...change, bytes: undefined };
}
