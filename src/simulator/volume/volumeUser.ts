import { assert, type Random } from '../../base/index.ts';
import type { Volume } from '../../hosting/index.ts';
import type { Device, VolumeCopy } from '../../volume/index.ts';
import { type Image, sectorBytes, sectorCount } from './medium.ts';
import type { Mount } from './volumeChecks.ts';

export interface UserHost {
  /** Returns a number that occurs once in a run. */
  newValue(): number;
  onMount(record: Volume, found: Image): Mount;
  onFlush(mount: Mount): void;
}

const openWritesMax = 4;
const writeSectorsMax = 5;
const discardSectorsMax = 16;
/** Writes stay within a window that sometimes moves, so that other regions become idle. */
const windowSectors = 20;
const shares = { flush: 0.4, discard: 0.1, read: 0.05, move: 0.01 };

/** Uses a device like a file system, from one mount to its end. */
export class VolumeUser {
  readonly #host: UserHost;
  readonly #random: Random;
  #device!: Device;
  #mount: Mount | undefined;
  #window = 0;
  #openWrites = 0;

  constructor(host: UserHost, random: Random, copy: VolumeCopy, record: Volume) {
    this.#host = host;
    this.#random = random;

    copy.mount((device) => {
      this.#device = device;
      this.#readAll((found) => {
        this.#mount = host.onMount(record, found);
      });
    });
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
    if (random.chance(shares.read)) this.#checkRead(mount);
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
    const expected = model.image.join();

    this.#readAll((found) => assert(found.join() === expected, `VOL-2: term ${term} reads what it did not write`));
  }

  #readAll(done: (image: Image) => void): void {
    this.#device.read({ offset: 0, length: sectorCount * sectorBytes }, (bytes) => done(new Uint32Array(bytes.buffer)));
  }
}
