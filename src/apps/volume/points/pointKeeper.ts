import { type HoldState, type PointSpace, surplusOf, type Volume, type VolumeOrder } from '../../hosting/index.ts';
import { holdTicksMax, remoteShortageTicks } from '../limits.ts';
import type { PointLayer } from './pointLayer.ts';

type DiskSpace = Omit<PointSpace, 'keepsProtected'>;

/** Takes and removes the points of a mounted volume, as its record and the free space demand. */
export class PointKeeper {
  readonly #layer: PointLayer;
  readonly #onChange: () => void;
  #order: VolumeOrder;
  #release: (() => void) | undefined;
  #ticks = 0;
  #heldTick = 0;
  /** The reports of other copies show a removal only after some time. */
  #removedTick = Number.NEGATIVE_INFINITY;
  hold: HoldState | undefined;

  /** `onChange` is called after each change of `hold`. */
  constructor(layer: PointLayer, order: VolumeOrder, onChange: () => void) {
    this.#layer = layer;
    this.#order = order;
    this.#onChange = onChange;

    layer.remove(this.#unwanted);
  }

  follow(order: VolumeOrder): void {
    this.#order = order;
    this.#releaseIfDue();
  }

  /** Takes the point that the record holds the volume for. */
  take(id: string): void {
    if (!isHeldFor(this.#order.record, id) || this.hold?.id === id) return;

    this.hold = { id, stage: 'ready' };
    this.#layer.take(id, (release) => {
      if (this.hold?.id !== id) return release();

      this.#release = release;
      this.#heldTick = this.#ticks;
      this.#enter('held');
      this.#releaseIfDue();
    });
  }

  /** Returns the id of a point that it has removed for lack of space. */
  tick(own: DiskSpace): string | undefined {
    this.#ticks++;
    if (this.#ticks - this.#heldTick > holdTicksMax) this.#end('broken');
    if (this.#layer.isRemoving || this.#layer.reverting !== undefined) return undefined;

    const unwanted = this.#unwanted;
    const surplus = unwanted.length > 0 ? undefined : this.#surplusPoint(own);
    if (unwanted.length === 0 && surplus === undefined) return undefined;

    this.#removedTick = this.#ticks;
    this.#layer.remove(surplus === undefined ? unwanted : [surplus]);
    return surplus;
  }

  get #unwanted(): readonly string[] {
    const { points = [], hold } = this.#order.record;

    return this.#layer.points.filter((id) => id !== hold?.id && !points.some((one) => one.id === id));
  }

  /** POINT-3: the oldest goes first. A full standby stops following before a protected point goes. */
  #surplusPoint(own: DiskSpace): string | undefined {
    const { record, leastFreeBytes, keepsProtected = false } = this.#order;
    const { bytes } = this.#layer;
    const present = record.points?.flatMap((one) => (one.id in bytes ? { ...one, bytes: bytes[one.id]! } : [])) ?? [];

    const surplus = surplusOf(present, { ...own, keepsProtected });
    const isReportCurrent = this.#ticks - this.#removedTick > remoteShortageTicks;
    if (surplus !== undefined || leastFreeBytes === undefined || !isReportCurrent) return surplus?.id;

    return surplusOf(present, { freeBytes: leastFreeBytes, totalBytes: own.totalBytes, keepsProtected: true })?.id;
  }

  #releaseIfDue(): void {
    if (this.hold !== undefined && !isHeldFor(this.#order.record, this.hold.id)) this.#end('released');
  }

  #end(stage: 'released' | 'broken'): void {
    const release = this.#release;
    if (release === undefined) return;

    this.#release = undefined;
    this.#enter(stage);
    release();
  }

  #enter(stage: HoldState['stage']): void {
    this.hold = { id: this.hold!.id, stage };
    this.#onChange();
  }
}

function isHeldFor({ hold }: Volume, id: string): boolean {
  return hold?.id === id && hold.phase === 'holding';
}
