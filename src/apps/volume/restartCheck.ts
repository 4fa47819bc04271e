import { type Bytes, bytesEqual } from '../../foundation/base/index.ts';
import { noPeer, successorOf, type Volume } from '../hosting/index.ts';
import { extentsIn, rangeOf } from './geometry.ts';
import type { VolumeHost } from './host.ts';
import type { LocalImage } from './localImage.ts';
import { type CopyRequest, labelOf } from './messages.ts';
import { PatientRequests } from './patientRequests.ts';
import type { RemoteCopy } from './remoteCopy.ts';
import { chooseSectors } from './sectorChoice.ts';

/** An extent of the primary, and the other digest that the witness has for it. */
interface Difference {
  readonly extent: number;
  readonly own: Bytes;
  readonly digest: string;
}

/**
 * VOL-18: compares the regions whose checksums a restart has lost with the witness, the other copy that has all flushed
 * writes. Undamaged sectors of the two differ only by unflushed writes, so a power loss could have left any mix of them.
 */
export class RestartCheck {
  readonly #host: VolumeHost;
  readonly #image: LocalImage;
  readonly #requests: PatientRequests;
  readonly #lineage: string;
  readonly #witness: string;
  readonly #third: string | undefined;
  readonly #pendingRegions: number[];
  readonly #undecided: number[] = [];
  #replacedCount = 0;
  #isRunning = true;

  constructor(host: VolumeHost, image: LocalImage, copies: ReadonlyMap<string, RemoteCopy>, record: Volume) {
    this.#host = host;
    this.#image = image;
    this.#requests = new PatientRequests(copies);
    this.#lineage = record.lineage;
    this.#witness = record.origin === '' ? successorOf(record) : noPeer;
    this.#third = [...copies.keys()].find((peer) => peer !== this.#witness);
    this.#pendingRegions = [...image.unverifiedRegions];

    if (this.#witness === noPeer || this.#pendingRegions.length === 0) this.#end();
    else this.#compareNext();
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  tick(): void {
    this.#requests.tick();
  }

  /** The next role of the copy continues or undoes its changes, like those of a repair. */
  close(): void {
    this.#isRunning = false;
  }

  #compareNext(): void {
    const { disk, geometry } = this.#host;
    const region = this.#pendingRegions.pop();
    if (region === undefined) return this.#report(true);

    this.#requests.send(this.#witness, [{ kind: 'compare', region }], ([reply]) => {
      const digests = reply?.kind === 'digests' ? reply.digests : [];
      const hasChecksums = digests.at(-1) === labelOf(this.#lineage, true);
      if (!hasChecksums && digests.at(-1) !== labelOf(this.#lineage, false)) return this.#report(false);

      disk.read(rangeOf(region, geometry.regionBytes), (bytes) => {
        if (this.#isRunning) this.#settleAll(this.#differencesIn(region, bytes, digests), hasChecksums);
      });
    });
  }

  #differencesIn(region: number, bytes: Bytes, digests: readonly string[]): readonly Difference[] {
    const extents = extentsIn(bytes, this.#host.geometry);

    return extents
      .map((own, i) => ({ extent: region * extents.length + i, own, digest: digests[i]! }))
      .filter(({ own, digest }) => this.#host.digest(own) !== digest);
  }

  #settleAll(differences: readonly Difference[], hasChecksums: boolean): void {
    this.#read(this.#witness, differences, (ofWitness) => {
      const settle = (votes: readonly (Bytes | undefined)[]): void => {
        for (const [i, difference] of differences.entries())
          this.#settle(difference, ofWitness[i], votes[i], hasChecksums);
        this.#compareNext();
      };

      if (hasChecksums || this.#third === undefined) settle([]);
      else this.#read(this.#third, differences, settle);
    });
  }

  #read(peer: string, differences: readonly Difference[], done: (all: readonly (Bytes | undefined)[]) => void): void {
    const requests = differences.map(({ extent }): CopyRequest => ({ kind: 'read', extent }));

    this.#requests.send(peer, requests, (replies) =>
      done(replies.map((reply) => (reply.kind === 'extent' ? reply.bytes : undefined))),
    );
  }

  #settle(difference: Difference, witness: Bytes | undefined, third: Bytes | undefined, hasChecksums: boolean): void {
    const { extent, own, digest } = difference;

    // The label holds only for the bytes with that digest. An extent that fails a checksum has none.
    if (witness === undefined || this.#host.digest(witness) !== digest) {
      this.#undecided.push(extent);
      return;
    }

    if (hasChecksums) return this.#replace(extent, witness);

    const { bytes, isDecided } = chooseSectors({ own, witness, third }, this.#host.geometry.sectorBytes);
    if (!isDecided) this.#undecided.push(extent);
    if (!bytesEqual(bytes, own)) this.#replace(extent, bytes);
  }

  #replace(extent: number, bytes: Bytes): void {
    if (this.#replacedCount === 0) this.#image.beginSaving();

    this.#image.write([{ ...rangeOf(extent, bytes.length), bytes }]);
    this.#replacedCount++;
  }

  #report(isComplete: boolean): void {
    this.#end();

    const found = { replacedCount: this.#replacedCount, undecided: this.#undecided };
    this.#host.onRestartCheck({ witness: this.#witness, isComplete, ...found });
  }

  #end(): void {
    if (this.#replacedCount > 0) this.#image.endSaving();

    this.#image.noteRestartCheck();
    this.#isRunning = false;
  }
}
