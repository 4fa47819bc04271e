import type { HoldState, Volume, VolumeOrder } from '../../hosting/index.ts';
import { holdTicksMax, remoteShortageTicks } from '../limits.ts';
import type { PointLayer } from './pointLayer.ts';

/** The lack of space on the disk of the primary, or on that of any copy. */
export type Shortage = VolumeOrder['shortage'];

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
  tick(own: Shortage): string | undefined {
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

  /** POINT-3: the oldest goes first, and a protected one only when writes are about to fail. */
  #surplusPoint(own: Shortage): string | undefined {
    const remote = this.#ticks - this.#removedTick > remoteShortageTicks ? this.#order.shortage : undefined;
    const shortages = [own, remote];
    if (shortages.every((one) => one === undefined)) return undefined;
    if (Object.values(this.#layer.bytes).every((bytes) => bytes === 0)) return undefined;

    const present = this.#order.record.points?.filter(({ id }) => this.#layer.points.includes(id)) ?? [];
    const ordinary = present.find(({ isProtected }) => !isProtected);
    return (ordinary ?? (shortages.includes('severe') ? present[0] : undefined))?.id;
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
