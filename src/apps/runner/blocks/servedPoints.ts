import type { VolumeOrder, VolumeState } from '../../hosting/index.ts';
import { type Device, PointKeeper, PointLayer, type SparseDevice } from '../../volume/index.ts';
import type { HostSpace } from './disk/hostSpace.ts';
import { pointArea } from './limits.ts';

export interface PointsHost {
  readonly space: HostSpace;
  order(): VolumeOrder;
  changed(): void;
  log(line: string): void;
}

/** The restore points of a volume during one term of its primary. */
export class ServedPoints {
  readonly #host: PointsHost;
  readonly #opened: Promise<PointLayer>;
  #layer: PointLayer | undefined;
  /** Missing before the first mount, because it writes (VOL-13). */
  #keeper: PointKeeper | undefined;
  #reverted: Promise<void> = Promise.resolve();
  #bytes: PointLayer['bytes'] = {};

  constructor(device: SparseDevice, host: PointsHost) {
    this.#host = host;
    this.#opened = new Promise((resolve) =>
      PointLayer.open(device, pointArea, (layer) => {
        this.#layer = layer;
        this.measure();
        resolve(layer);
      }),
    );
  }

  get state(): Pick<VolumeState, 'points' | 'hold'> {
    return { points: this.#layer?.points, hold: this.#keeper?.hold };
  }

  /** By point, as of the last `measure`. */
  get bytes(): PointLayer['bytes'] {
    return this.#bytes;
  }

  has(point: string): boolean {
    return this.#layer?.points.includes(point) ?? true;
  }

  /** Returns the state that a mount at this point would have; undefined for the present one. Throws if it is gone. */
  async viewOf(point: string | undefined): Promise<Pick<Device, 'read'> | undefined> {
    const layer = await this.#opened;
    const target = requireIn(layer, point ?? layer.reverting);

    return target === undefined ? undefined : layer.viewOf(target);
  }

  /** Returns the device for the file system. VOL-22: a return to a point ends first, also one that was interrupted. */
  async mount(point: string | undefined): Promise<Device> {
    const layer = await this.#opened;
    await this.#reverted;

    const target = requireIn(layer, point ?? layer.reverting);
    if (target !== undefined) this.#reverted = new Promise((resolve) => layer.revertTo(target, resolve));
    await this.#reverted;

    this.#keeper ??= new PointKeeper(layer, this.#host.order(), () => this.#host.changed());
    return layer;
  }

  take(point: string): void {
    this.#keeper?.take(point);
  }

  follow(): void {
    this.#keeper?.follow(this.#host.order());
  }

  tick(): void {
    const { freeBytes, totalBytes } = this.#host.space;
    if (this.#keeper?.tick({ freeBytes, totalBytes }) === undefined) return;

    this.#host.log('A restore point is removed, because it takes too much of the disk. See selfman points');
  }

  measure(): void {
    this.#bytes = this.#layer?.bytes ?? {};
  }
}

function requireIn(layer: PointLayer, point: string | undefined): string | undefined {
  if (point !== undefined && !layer.points.includes(point)) throw new Error('it no longer has that restore point');

  return point;
}
