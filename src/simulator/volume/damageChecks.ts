import type { Volume } from '../../apps/hosting/index.ts';
import { assert } from '../../foundation/base/index.ts';
import { failsChecksum, isDamaged, undamaged } from './damage.ts';
import type { DiskModel } from './diskModel.ts';
import type { Image } from './medium.ts';

/** Checks that one bad copy destroys no good one. It throws at a violation. */
export class DamageChecks {
  readonly #disks: ReadonlyMap<string, DiskModel>;
  /** By peer: its image after its last operation. */
  readonly #images = new Map<string, Image>();
  /** The terms that an operator has forced, and so has given up the other copies. */
  readonly forcedTerms = new Set<number>();
  /** Whether a copy with the present damage has been in use. */
  #wasMounted = false;
  #overwritten: { readonly sector: number; readonly good: number }[] = [];
  hasBegun = false;

  constructor(disks: ReadonlyMap<string, DiskModel>) {
    this.#disks = disks;
  }

  get hasDamage(): boolean {
    return [...this.#disks.values()].some(({ current }) => current.wholeImage.some(isDamaged));
  }

  onDamage(peer: string, isMounted: boolean): void {
    this.hasBegun = true;
    this.#wasMounted = isMounted;
    this.noteImage(peer);
  }

  noteImage(peer: string): void {
    this.#images.set(peer, this.#imageOn(peer).slice());
  }

  /** Called after a write to the image of a peer, before `noteImage`. */
  checkWrite(peer: string, sectors: readonly number[]): void {
    const image = this.#imageOn(peer);

    for (const sector of sectors.filter((one) => isDamaged(image[one]!))) {
      const good = undamaged(image[sector]!);
      if (good === 0 || this.#images.get(peer)?.[sector] !== good) continue;

      assert(this.#wasMounted, `VOL-13: a copy that has not mounted overwrites sector ${sector} on ${peer}`);

      // VOL-4: what a copy has received in an unfinished repair does not count yet.
      const saved = this.#disks.get(peer)!.current.savedSectors.get(sector);
      if (saved === undefined || saved === good) this.#overwritten.push({ sector, good });
    }
  }

  /** A good version that damage has replaced must exist somewhere, until the file system writes that sector again. */
  checkOverwritten(): void {
    if (this.#overwritten.length === 0) return;

    const media = [...this.#disks.values()].map(({ current }) => current);
    this.#overwritten = this.#overwritten.filter(({ sector, good }) =>
      media.every(({ image }) => image[sector] !== 0 && undamaged(image[sector]!) <= good),
    );

    for (const { sector, good } of this.#overwritten)
      assert(
        media.some((one) => one.has(sector, good)),
        `VOL-15: the last good version of sector ${sector} is gone`,
      );
  }

  /** A lost disk may take a last good version with it. */
  onLostDisk(): void {
    this.#overwritten = [];
  }

  onChecked({ primary, term, copies }: Volume, repaired: readonly number[]): void {
    const own = this.#imageOn(primary);
    this.#wasMounted ||= own.some(isDamaged);
    if (this.forcedTerms.has(term)) return;

    for (const sector of repaired) {
      const better = copies.filter((peer) => this.#imageOn(peer)[sector] === undamaged(own[sector]!));
      assert(2 * better.length < copies.length, `VOL-14: ${primary} repairs sector ${sector}, which ${better} has`);
    }
  }

  checkRead({ primary }: Volume, found: Image): void {
    const own = this.#imageOn(primary);
    const isIgnored = found.some((value, sector) => isDamaged(value) && failsChecksum(own[sector]!));

    assert(!isIgnored, `VOL-12: ${primary} returns a sector that fails its checksum`);
  }

  checkLoss({ primary, term, copies }: Volume, sector: number): void {
    const good = undamaged(this.#imageOn(primary)[sector]!);
    const holder = copies.find((peer) => this.#imageOn(peer)[sector] === good);

    assert(
      holder === undefined || this.forcedTerms.has(term),
      `VOL-12: sector ${sector} is given up, but ${holder} has it`,
    );
  }

  #imageOn(peer: string): Image {
    return this.#disks.get(peer)!.current.image;
  }
}
