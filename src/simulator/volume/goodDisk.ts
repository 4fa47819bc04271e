import type { Image } from './medium.ts';

export interface SectorWrite {
  readonly first: number;
  readonly count: number;
  readonly value: number;
}

/** A flush, with the writes that a power loss may add to it: those until the next flush has returned. */
interface Flush {
  readonly image: Image;
  readonly later: SectorWrite[];
}

/** The checker's model of one mount: which images a good disk may have after a power loss. */
export class GoodDisk {
  /** The content that reads must return. */
  readonly image: Image;
  readonly #returned: Flush[];
  #open: Flush | undefined;

  constructor(found: Image) {
    this.image = found.slice();
    this.#returned = [{ image: found, later: [] }];
  }

  /** The image at the start of the mount. */
  get found(): Image {
    return this.#returned[0]!.image;
  }

  get isFlushing(): boolean {
    return this.#open !== undefined;
  }

  write(write: SectorWrite): void {
    this.image.fill(write.value, write.first, write.first + write.count);
    this.#returned.at(-1)!.later.push(write);
    this.#open?.later.push(write);
  }

  beginFlush(): void {
    this.#open = { image: this.image.slice(), later: [] };
  }

  endFlush(): void {
    this.#returned.push(this.#open!);
    this.#open = undefined;
  }

  /** Whether a power loss now could leave this image. */
  allows(image: Image): boolean {
    return canFollow(this.#returned.at(-1)!, image);
  }

  /** Whether a power loss at any time could have left it. */
  onceAllowed(image: Image): boolean {
    return this.#returned.some((flush) => canFollow(flush, image));
  }
}

function canFollow({ image: flushed, later }: Flush, image: Image): boolean {
  const wasWritten = (found: number, sector: number): boolean =>
    later.some(({ first, count, value }) => value === found && sector >= first && sector < first + count);

  return image.every((value, sector) => value === flushed[sector] || wasWritten(value, sector));
}
