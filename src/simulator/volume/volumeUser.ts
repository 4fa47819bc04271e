import type { Volume } from '../../apps/hosting/index.ts';
import { type Device, rangeOf, type VolumeCopy } from '../../apps/volume/index.ts';
import { assert, type Random } from '../../foundation/base/index.ts';
import { isDamaged, isMetadata, undamaged } from './damage.ts';
import { type Image, sectorBytes, sectorCount } from './medium.ts';
import type { Mount } from './volumeChecks.ts';

export interface UserHost {
  /** Returns a number that occurs once in a run. */
  newValue(): number;
  /** The copy has passed its check. `repaired`: the damaged sectors that the file system is about to overwrite. */
  onChecked(record: Volume, repaired: readonly number[]): void;
  /** `found`: the result of a read, with any damage. */
  onRead(record: Volume, found: Image): void;
  onMount(record: Volume, found: Image): Mount;
  onFlush(mount: Mount): void;
}

const openWritesMax = 4;
const openReadsMax = 2;
const writeSectorsMax = 5;
const discardSectorsMax = 16;
/** Writes stay within a window that sometimes moves, so that other regions become idle. */
const windowSectors = 20;
const shares = { flush: 0.4, discard: 0.1, read: 0.05, move: 0.01 };

/** Uses a device like a file system, from the check before a mount to its end. */
export class VolumeUser {
  readonly #host: UserHost;
  readonly #random: Random;
  readonly #copy: VolumeCopy;
  readonly #record: Volume;
  #device!: Device;
  #mount: Mount | undefined;
  #window = 0;
  #openWrites = 0;
  /** For each open read: the images that the volume has had since it began. */
  readonly #openReads = new Set<string[]>();
  #phase: 'checking' | 'mounted' | 'failed' = 'checking';

  constructor(host: UserHost, random: Random, copy: VolumeCopy, record: Volume) {
    this.#host = host;
    this.#random = random;
    this.#copy = copy;
    this.#record = record;

    this.#check();
  }

  get hasPassedCheck(): boolean {
    return this.#phase === 'mounted';
  }

  /** Whether its check has failed, so that another attempt is due. */
  get hasFailed(): boolean {
    return this.#phase === 'failed';
  }

  /** Whether it could unmount now. */
  get isAtRest(): boolean {
    return this.#mount?.model.isFlushing === false && this.#openWrites === 0;
  }

  step(): void {
    const mount = this.#mount;
    if (mount === undefined) return;

    const random = this.#random;
    if (random.chance(shares.move)) this.#window = random.below(sectorCount - windowSectors);
    if (this.#openWrites < openWritesMax) this.#write(mount);
    if (random.chance(shares.flush) && !mount.model.isFlushing) this.#flush(mount);
    if (random.chance(shares.read) && this.#openReads.size < openReadsMax) this.#checkRead(mount);
  }

  #check(): void {
    const trial = this.#copy.beginTrial(() => assert(false, 'a simulated check writes nothing'));

    this.#readAll(trial, (found) => {
      const errors = [...found.keys()].filter((sector) => isMetadata(sector) && isDamaged(found[sector]!));
      if (errors.length === 0) return this.#open(found, errors);

      this.#copy.judgeErrors(true, (isShared) => {
        if (isShared) this.#open(found, errors);
        else this.#phase = 'failed';
      });
    });
  }

  /** Like `e2fsck`, it writes its view of the damaged sectors to all copies. */
  #open(checked: Image, errors: readonly number[]): void {
    this.#phase = this.#copy.isOpen ? 'mounted' : 'failed';
    if (this.hasFailed) return;

    this.#host.onChecked(this.#record, errors);
    this.#copy.mount((device) => {
      this.#device = device;

      for (const sector of errors) {
        const bytes = new Uint8Array(checked.slice(sector, sector + 1).buffer);
        device.write({ ...rangeOf(sector, sectorBytes), bytes }, () => undefined);
      }

      this.#readAll(device, (found) => {
        this.#mount = this.#host.onMount(this.#record, found.map(undamaged));
      });
    });
  }

  #write({ model }: Mount): void {
    const first = this.#window + this.#random.below(windowSectors);
    const isDiscard = this.#random.chance(shares.discard);
    const count = Math.min(
      1 + this.#random.below(isDiscard ? discardSectorsMax : writeSectorsMax),
      sectorCount - first,
    );
    const value = isDiscard ? 0 : this.#host.newValue();
    model.write({ first, count, value });
    for (const images of this.#openReads) images.push(model.image.join());

    const bytes = isDiscard ? undefined : new Uint8Array(new Uint32Array(count).fill(value).buffer);
    this.#openWrites++;
    this.#device.write({ offset: first * sectorBytes, length: count * sectorBytes, bytes }, () => this.#openWrites--);
  }

  #flush(mount: Mount): void {
    mount.model.beginFlush();

    this.#device.flush(() => {
      mount.model.endFlush();
      this.#host.onFlush(mount);
    });
  }

  #checkRead({ model, term }: Mount): void {
    const expected = [model.image.join()];
    this.#openReads.add(expected);

    this.#readAll(this.#device, (found) => {
      this.#openReads.delete(expected);
      assert(expected.includes(found.map(undamaged).join()), `VOL-2: term ${term} reads what it did not write`);
    });
  }

  #readAll(device: Device, done: (image: Image) => void): void {
    device.read({ offset: 0, length: sectorCount * sectorBytes }, (bytes) => {
      const found = new Uint32Array(bytes.buffer);
      this.#host.onRead(this.#record, found);
      done(found);
    });
  }
}
