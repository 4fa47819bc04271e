import type { Bytes } from '../../foundation/base/index.ts';
import type { DamagedSector } from './disk.ts';
import { type Change, overlaps, partOf, type Range, rangeOf } from './geometry.ts';
import type { VolumeHost } from './host.ts';
import { blockedReadTicks } from './limits.ts';
import type { RemoteCopy } from './remoteCopy.ts';

export interface RecoveryHost {
  /** Whether a read goes on without the reply of a peer. */
  isGivenUp(peer: string): boolean;
  /** A sector was recovered. */
  onDamage(): void;
  /** Changes all copies. */
  write(change: Change): void;
}

/** One request for an extent to all other copies. */
interface Attempt {
  readonly range: Range;
  readonly missing: Set<DamagedSector>;
  /** The copies that have not replied, by peer. */
  readonly open: Map<string, RemoteCopy>;
  readonly done: (isDecided: boolean) => void;
}

/**
 * VOL-12: gets the damaged sectors of the primary from other copies. The checksum identifies the right bytes, so any
 * copy will do, however old it is.
 */
export class SectorRecovery {
  readonly #host: VolumeHost;
  readonly #copies: ReadonlyMap<string, RemoteCopy>;
  readonly #primary: RecoveryHost;
  readonly #attempts = new Set<Attempt>();
  /** For each last look at lost sectors: the ranges that have changed since it began. */
  readonly #changesSince = new Set<Range[]>();
  #awaitedPeer: string | undefined;
  #blockedTicksLeft = 0;
  #isClosed = false;

  constructor(host: VolumeHost, copies: ReadonlyMap<string, RemoteCopy>, primary: RecoveryHost) {
    this.#host = host;
    this.#copies = copies;
    this.#primary = primary;
  }

  /** A silent peer that may have the last good version of a sector for which a read waits. */
  get awaitedPeer(): string | undefined {
    return this.#blockedTicksLeft > 0 ? this.#awaitedPeer : undefined;
  }

  /** A read that meets damage is repeated, so it may return later writes. */
  read(range: Range, done: (bytes: Bytes) => void): void {
    this.readOnce(range, done, () => this.read(range, done));
  }

  /** Reads at this point in the order of writes. If that meets damage, `retry` is called after an attempt to fix it. */
  readOnce(range: Range, done: (bytes: Bytes) => void, retry: () => void): void {
    this.#host.disk.read(range, (bytes, damaged) => {
      if (this.#isClosed) return;

      if (damaged.length > 0) this.#recover(damaged, retry);
      else done(bytes);
    });
  }

  noteWrite(range: Range): void {
    for (const changes of this.#changesSince) changes.push(range);
  }

  tick(): void {
    if (this.#blockedTicksLeft > 0) this.#blockedTicksLeft--;

    for (const attempt of [...this.#attempts])
      if ([...attempt.open.values()].every(({ phase }) => phase === 'closed')) this.#end(attempt);
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Works on one extent at a time. */
  #recover(damaged: readonly DamagedSector[], done: () => void): void {
    const { extentBytes } = this.#host.geometry;
    const extent = Math.floor(damaged[0]!.offset / extentBytes);
    const range = rangeOf(extent, extentBytes);
    const rest = damaged.filter((sector) => !overlaps(sector, range));

    const attempt: Attempt = {
      range,
      missing: new Set(damaged.filter((sector) => overlaps(sector, range))),
      open: new Map(this.#copies),
      done: (isDecided) => (isDecided && rest.length > 0 ? this.#recover(rest, done) : done()),
    };
    this.#attempts.add(attempt);
    if (attempt.open.size === 0) return this.#end(attempt);

    for (const [peer, { requests }] of attempt.open)
      requests.send({ kind: 'read', extent }, (reply) =>
        reply.kind === 'extent' ? this.#onExtent(attempt, peer, reply.bytes) : requests.close(),
      );
  }

  #onExtent(attempt: Attempt, peer: string, extent: Bytes): void {
    if (!this.#attempts.has(attempt)) return;

    const { range, missing, open } = attempt;
    open.delete(peer);

    for (const sector of missing) {
      const start = sector.offset - range.offset;
      const bytes = extent.subarray(start, start + sector.length);
      if (this.#host.checksum(bytes) !== sector.checksum) continue;

      this.#host.disk.apply({ kind: 'recover', sector, bytes });
      this.noteWrite(sector);
      missing.delete(sector);
    }

    if (missing.size === 0 || open.size === 0) this.#end(attempt);
  }

  #end(attempt: Attempt): void {
    const { range, missing, open, done } = attempt;
    this.#attempts.delete(attempt);

    if (missing.size === 0) {
      this.#host.onDamage(this.#host.peer, range.offset / range.length);
      this.#primary.onDamage();
      return done(true);
    }

    const awaited = [...open.keys()].find((peer) => !this.#primary.isGivenUp(peer));
    if (awaited === undefined) return this.#acceptLoss(attempt);

    this.#awaitedPeer = awaited;
    this.#blockedTicksLeft = blockedReadTicks;
    done(false);
  }

  /** A sector that was overwritten meanwhile is no loss. */
  #acceptLoss({ range, missing, done }: Attempt): void {
    const wasSought = ({ offset, checksum }: DamagedSector): boolean =>
      [...missing].some((one) => one.offset === offset && one.checksum === checksum);

    const changes: Range[] = [];
    this.#changesSince.add(changes);

    this.#host.disk.read(range, (bytes, damaged) => {
      this.#changesSince.delete(changes);
      if (this.#isClosed) return;

      const lost = damaged.filter((sector) => wasSought(sector) && !changes.some((one) => overlaps(one, sector)));
      if (lost.length > 0) this.#markLost(lost, { ...range, bytes });

      done(true);
    });
  }

  /**
   * VOL-23: a mark is an ordinary write, so copies, snapshots and restore points keep it until the next one. That write
   * makes its region dirty, which a crash leaves without checksums. So the damaged bytes are replaced for good before.
   */
  #markLost(sectors: readonly DamagedSector[], extent: Change): void {
    const { disk } = this.#host;
    const marked = sectors.map((sector) => ({
      sector,
      bytes: this.#host.onLoss(sector, partOf(extent, sector).bytes!),
    }));

    for (const { sector, bytes } of marked) disk.apply({ kind: 'recover', sector, bytes });
    disk.apply({ kind: 'sync' });

    for (const { sector, bytes } of marked)
      this.#primary.write({ offset: sector.offset, length: sector.length, bytes });
  }
}
