import type { Bytes } from '../../foundation/base/index.ts';
import { applyTo, type Change, extentsIn, rangeOf } from './geometry.ts';
import type { VolumeHost } from './host.ts';
import { volumeTickMs } from './limits.ts';
import type { LocalImage } from './localImage.ts';
import { damagedDigestOf } from './messages.ts';
import type { RemoteCopy } from './remoteCopy.ts';
import type { RepairSource } from './repair.ts';
import type { SectorRecovery } from './sectorRecovery.ts';

/** A region that all copies read at the same point in the order of writes. */
interface Comparison {
  readonly region: number;
  readonly copies: ReadonlyMap<string, RemoteCopy>;
  /** By peer, including the primary. */
  readonly digests: Map<string, readonly string[]>;
  /** The writes since that point. */
  readonly later: Change[];
  /** The bytes of the majority for each extent that differs, and the peers that lack them. */
  readonly corrections: { readonly extent: number; readonly bytes: Bytes; readonly damaged: readonly string[] }[];
  own?: readonly Bytes[];
  /** The reads and requests that have not ended. */
  open: number;
}

/** Compares the copies one region after the other. VOL-7: a damaged extent gets the bytes on which most copies agree. */
export class Scrub {
  readonly #host: VolumeHost;
  readonly #image: LocalImage;
  readonly #recovery: SectorRecovery;
  readonly #copies: ReadonlyMap<string, RemoteCopy>;
  readonly #write: (change: Change) => void;
  /** By region: the extents in which the copies differ without a majority. */
  readonly #disputed = new Map<number, readonly number[]>();
  #round: number[] = [];
  #comparison: Comparison | undefined;
  #waitedTicks = 0;
  /** The present round has no pauses. */
  #isUrgent = false;

  /** `write` changes all copies. */
  constructor(
    { host, image, recovery }: RepairSource,
    copies: ReadonlyMap<string, RemoteCopy>,
    write: (change: Change) => void,
  ) {
    this.#host = host;
    this.#image = image;
    this.#recovery = recovery;
    this.#copies = copies;
    this.#write = write;
  }

  get hasDispute(): boolean {
    return [...this.#disputed.keys()].some((region) => this.#image.stamps.has(region));
  }

  noteWrite(region: number, change: Change): void {
    if (region === this.#comparison?.region) this.#comparison.later.push(change);
  }

  /** Damage is rarely alone, so a whole round follows at once. */
  onDamage(): void {
    if (this.#isUrgent) return;

    this.#isUrgent = true;
    this.#round = [];
  }

  /** `everyMs`: the time for one round; undefined: nothing is compared. */
  tick(everyMs: number | undefined): void {
    if (this.#comparison !== undefined && isBroken(this.#comparison)) this.#comparison = undefined;
    if (this.#comparison !== undefined || everyMs === undefined) return;

    this.#waitedTicks++;
    const { size } = this.#image.stamps;
    const pauseTicks = this.#isUrgent ? 0 : everyMs / volumeTickMs / size;
    if (size === 0 || this.#waitedTicks < pauseTicks) return;

    if (this.#copies.size === 0 || [...this.#copies.values()].some(({ phase }) => phase !== 'whole')) return;

    this.#waitedTicks = 0;
    this.#compare(this.#nextRegion(), new Map(this.#copies));
  }

  /** A round begins at a random region, so that frequent restarts leave none out for ever. */
  #nextRegion(): number {
    if (this.#round.length === 0) {
      const regions = [...this.#image.stamps.keys()];
      const first = Number.parseInt(this.#host.newId().slice(0, 8), 16) % regions.length;
      this.#round = [...regions.slice(first), ...regions.slice(0, first)];
    }

    const region = this.#round.pop()!;
    if (this.#round.length === 0) this.#isUrgent = false;

    return region;
  }

  #compare(region: number, copies: Comparison['copies']): void {
    const { geometry } = this.#host;
    const comparison: Comparison = {
      region,
      copies,
      digests: new Map(),
      later: [],
      corrections: [],
      open: copies.size + 1,
    };
    this.#comparison = comparison;

    const onDigests = (peer: string, digests: readonly string[]): void => {
      comparison.digests.set(peer, digests);
      if (comparison.digests.size > copies.size && !isBroken(comparison)) this.#judge(comparison);
      this.#onEnded(comparison);
    };

    const onRead = (bytes: Bytes): void => {
      comparison.own = extentsIn(bytes, geometry);
      const digests = comparison.own.map((extent) => this.#host.digest(extent));
      onDigests(this.#host.peer, digests);
    };

    this.#recovery.readOnce(rangeOf(region, geometry.regionBytes), onRead, () => {
      this.#round.push(region);
      this.#onEnded(comparison);
    });

    for (const [peer, { requests }] of copies)
      requests.send({ kind: 'compare', region }, (reply) =>
        reply.kind === 'digests' ? onDigests(peer, reply.digests) : requests.close(),
      );
  }

  #judge(comparison: Comparison): void {
    const { region, copies, digests, own = [] } = comparison;
    const peers = [...digests.keys()];
    const disputed: number[] = [];

    for (const [i, bytes] of own.entries()) {
      const voters = peers.filter((peer) => digests.get(peer)![i] !== damagedDigestOf(peer));
      const groups = voters.map((peer) => voters.filter((other) => digests.get(other)![i] === digests.get(peer)![i]));
      const majority = groups.find(({ length }) => 2 * length > voters.length);
      const damaged = peers.filter((peer) => !majority?.includes(peer));
      if (damaged.length === 0) continue;

      const extent = region * own.length + i;
      // A copy that was made since the dispute has the bytes of the primary, whether or not they are right.
      if (majority === undefined || this.#disputed.get(region)?.includes(extent)) disputed.push(extent);
      else if (majority.includes(this.#host.peer)) comparison.corrections.push({ extent, bytes, damaged });
      else this.#fetch(comparison, extent, copies.get(majority[0]!)!, damaged);
    }

    if (disputed.length > 0) this.#disputed.set(region, disputed);
    else this.#disputed.delete(region);
  }

  #fetch(comparison: Comparison, extent: number, { requests }: RemoteCopy, damaged: readonly string[]): void {
    comparison.open++;

    requests.send({ kind: 'read', extent }, (reply) => {
      if (reply.kind !== 'extent') return requests.close();

      comparison.corrections.push({ extent, bytes: reply.bytes, damaged });
      this.#onEnded(comparison);
    });
  }

  /**
   * VOL-15: the majority may be copies of one damaged extent. A write within a repair keeps what it replaces. A copy keeps
   * a limited number of repairs, so the extents of a region share one.
   */
  #rewrite({ later, copies, digests, corrections }: Comparison): void {
    const extentsPerRegion = this.#host.geometry.regionBytes / this.#host.geometry.extentBytes;
    const failsChecksum = (peer: string, extent: number): boolean =>
      digests.get(peer)![extent % extentsPerRegion] === damagedDigestOf(peer);
    const isOutvoted = (peer: string): boolean =>
      corrections.some(({ extent, damaged }) => damaged.includes(peer) && !failsChecksum(peer, extent));
    const isOwn = isOutvoted(this.#host.peer);
    const others = [...copies].flatMap(([peer, copy]) => (isOutvoted(peer) ? copy : []));

    if (isOwn) this.#image.beginRepair();
    for (const { requests } of others) requests.send({ kind: 'beginRepair' });

    for (const { extent, bytes, damaged } of corrections) {
      const range = rangeOf(extent, this.#host.geometry.extentBytes);
      for (const change of later) applyTo(bytes, range.offset, change);

      this.#write({ ...range, bytes });
      for (const peer of damaged) this.#host.onDamage(peer, extent);
    }

    if (isOwn) this.#image.endRepair(this.#image.lineage);
    for (const { requests } of others) requests.send({ kind: 'endRepair' });

    if (corrections.length > 0) this.onDamage();
  }

  #onEnded(comparison: Comparison): void {
    comparison.open--;
    if (comparison.open > 0 || comparison !== this.#comparison) return;

    this.#comparison = undefined;
    if (!isBroken(comparison)) this.#rewrite(comparison);
  }
}

function isBroken({ copies }: Comparison): boolean {
  return [...copies.values()].some(({ phase }) => phase === 'closed');
}
