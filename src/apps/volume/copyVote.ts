import { extentsIn, rangeOf } from './geometry.ts';
import type { VolumeHost } from './host.ts';
import type { RemoteCopy } from './remoteCopy.ts';

export interface VoteResult {
  /** Whether most copies have the bytes of the primary in all extents. */
  readonly hasMajority: boolean;
  /** The other copies that have them. */
  readonly agreeing: readonly RemoteCopy[];
  /** The regions with those extents. */
  readonly regions: readonly number[];
}

/** Compares some extents of a volume that is not in use, and changes nothing (VOL-14). */
export class CopyVote {
  readonly #host: VolumeHost;
  readonly #copies: readonly RemoteCopy[];
  readonly #extents: ReadonlySet<number>;
  readonly #regions: readonly number[];
  readonly #pendingRegions: number[];
  readonly #done: (result: VoteResult) => void;
  readonly #dissenters = new Set<RemoteCopy>();
  /** The copies that owe their digests; undefined while none were requested. */
  #open: Set<RemoteCopy> | undefined;

  constructor(
    host: VolumeHost,
    copies: readonly RemoteCopy[],
    extents: ReadonlySet<number>,
    done: (result: VoteResult) => void,
  ) {
    const { extentBytes, regionBytes } = host.geometry;
    this.#host = host;
    this.#copies = copies;
    this.#extents = extents;
    this.#regions = [...new Set([...extents].map((extent) => Math.floor((extent * extentBytes) / regionBytes)))];
    this.#pendingRegions = [...this.#regions];
    this.#done = done;

    this.#compareNext();
  }

  /** Goes on once each copy has replied or has lost its link. */
  advance(): void {
    if (this.#open === undefined || [...this.#open].some(({ phase }) => phase !== 'closed')) return;

    this.#open = undefined;
    this.#compareNext();
  }

  #compareNext(): void {
    const { disk, geometry } = this.#host;
    const agreeing = this.#copies.filter((copy) => copy.phase !== 'closed' && !this.#dissenters.has(copy));
    const hasMajority = 2 * (agreeing.length + 1) > this.#copies.length + 1;

    const region = this.#pendingRegions.pop();
    if (region === undefined || agreeing.length === 0)
      return this.#done({ hasMajority, agreeing, regions: this.#regions });

    disk.read(rangeOf(region, geometry.regionBytes), (bytes) => {
      const own = extentsIn(bytes, geometry).map((extent) => this.#host.digest(extent));
      this.#open = new Set(this.#copies);

      for (const copy of this.#copies) this.#ask(copy, region, own);
    });
  }

  #ask(copy: RemoteCopy, region: number, own: readonly string[]): void {
    copy.requests.send({ kind: 'compare', region }, (reply) => {
      if (reply.kind !== 'digests') return copy.requests.close();

      this.#open?.delete(copy);
      if (own.every((digest, i) => digest === reply.digests[i] || !this.#extents.has(region * own.length + i))) return;

      this.#dissenters.add(copy);
    });
  }
}
